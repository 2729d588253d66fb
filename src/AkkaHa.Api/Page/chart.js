// Plots the duration of one kind of drill over time. A ring marks a pass and a cross a failure, so colour is not
// needed. The table shows the same data as text.

import { h, row, svg, table, time } from './dom.js';

const [width, height, left, right, top, bottom] = [320, 170, 44, 16, 24, 24];

export function chart(kind, reports) {
  const columns = ['Date', 'Node', 'Failover', 'RTO', 'Result'];
  const [first, last] = [reports[0], reports.at(-1)].map(r => Date.parse(r.date));
  const most = scale(Math.max(...reports.map(r => r.failoverSeconds)));
  const x = report => last === first ? (left + width - right) / 2 : left + (width - left - right) * (Date.parse(report.date) - first) / (last - first);
  const y = value => height - bottom - (height - top - bottom) * value / most;
  const text = (at, words, anchor = 'start') => svg('text', { x: at[0], y: at[1], 'text-anchor': anchor }, words);
  const line = (value, name) => svg('line', { class: name, x1: left, x2: width - right, y1: y(value), y2: y(value) });
  const day = at => new Date(at).toLocaleDateString(undefined, { dateStyle: 'short' });
  const rto = reports.at(-1).rtoSeconds;
  const latest = reports.at(-1).failoverSeconds;
  return h('figure', { class: 'chart' },
    h('figcaption', {}, `${kind}: ${latest.toFixed(1)} s`, h('small', {}, reports.length > 1 ? ` latest of ${reports.length}` : '')),
    svg('svg', { viewBox: `0 0 ${width} ${height}`, role: 'img', 'aria-label': `Failover time of ${kind} drills. The table below has the same data.` },
      [0, most / 2, most].map(value => [line(value, 'grid'), text([left - 6, y(value) + 4], `${value} s`, 'end')]),
      rto && (rto <= most ? [line(rto, 'limit'), text([left + 4, y(rto) - 5], `RTO ${rto} s`)] : text([width - right, top - 10], `RTO ${rto} s`, 'end')),
      svg('polyline', { points: reports.map(r => `${x(r)},${y(r.failoverSeconds)}`).join(' ') }),
      reports.map(r => r.result === 'PASS'
        ? svg('circle', { cx: x(r), cy: y(r.failoverSeconds), r: 4 })
        : svg('path', { d: `M${x(r) - 5},${y(r.failoverSeconds) - 5}l10,10m0,-10l-10,10` })),
      last === first ? text([x(reports[0]), height - 6], day(first), 'middle') : [text([left, height - 6], day(first)), text([width - right, height - 6], day(last), 'end')]),
    h('details', {}, h('summary', {}, 'Show table'), table(`Failover times of ${kind}`, columns, reports.toReversed().map(r => row(columns, [
      time(r.date), r.node, `${r.failoverSeconds.toFixed(1)} s`, r.rtoSeconds ? `${r.rtoSeconds} s` : '–', r.result])))));
}

// Rounds up to 2, 4, 10, 20, 40, 100 … seconds, so that half of the scale is a whole number.
function scale(value) {
  for (let power = 1; ; power *= 10) {
    const fits = [2, 4, 10].map(n => n * power).find(n => value <= n);
    if (fits) return fits;
  }
}

// Rehearsals: each guest's predicted recovery time, and the forms that start and schedule them.

import { cached, get } from './api.js';
import { field, h, pager, row, show, showNew, state, table, time, warning } from './dom.js';
import { editingForm } from './editing.js';
import { named, titleOf } from './names.js';
import { button, may, order, sure } from './orders.js';
import { downloads } from './reports.js';

const seconds = value => value === null ? 'not timed' : `${value.toFixed(1)} s`;
const result = guest => [state(guest.result.replace('-', ' '), guest.outdated), guest.outdated && ', outdated'];
const subject = request =>
  `${request.guest ? titleOf(request.guest) : 'all guests'}${request.boot ? ', with boot' : ''}`;
const begin = request => order(`Rehearsal of ${subject(request)} started`, 'POST', '/v1/rehearsals', request);

function recovery(guest) {
  if (guest.recoverySeconds === null) return '–';
  const isPartial = guest.fenceSeconds === null || guest.bootSeconds === null;
  const rto = guest.rtoSeconds === null ? '' : `, ${guest.missesRto ? 'over' : 'within'} its RTO of ${guest.rtoSeconds} s`;
  return h('span', { class: guest.missesRto && 'bad' }, `${isPartial ? 'at least ' : ''}${seconds(guest.recoverySeconds)}${rto}`);
}

// The section of one guest's page.
export function ofGuest(root, id) {
  const getTimes = cached('/v1/recovery-times', 60000);
  return async status => showNew(root, (await getTimes(status))?.find(guest => guest.id === id), guest => guest && [
    h('h2', {}, 'Rehearsal'),
    h('p', {}, result(guest), guest.target && ` on ${guest.target}, ${time(guest.date)}`, guest.detail && `: ${guest.detail}`),
    guest.recoverySeconds !== null && h('p', {}, 'Recovery time: ', recovery(guest),
      ` (fence ${seconds(guest.fenceSeconds)}, start ${seconds(guest.startSeconds)}, boot ${seconds(guest.bootSeconds)})`),
    guest.hasScreenshot && may('admin') && screenshot(guest),
    h('p', { class: 'row' }, button('rehearse', 'Rehearse its start', 'admin', () => begin({ guest: id })),
      button('rehearse-boot', 'Rehearse its boot', 'admin', () => begin({ guest: id, boot: true }))),
  ]);
}

function screenshot(guest) {
  const frame = h('p', {});
  get(`/v1/rehearsals/${guest.rehearsal}/screenshots/${guest.target}/${guest.id}`).then(
    ({ png }) => show(frame, h('img', { class: 'console', src: `data:image/png;base64,${png}`, alt: 'The console of the copy' })),
    error => show(frame, error.message));
  return frame;
}

export function build(root) {
  const [open, guests, plans] = [h('section', { 'aria-live': 'polite' }), h('section', {}), h('section', {})];
  const planner = scheduleForm();
  root.append(h('h1', {}, 'Rehearsals'),
    h('p', {}, 'A rehearsal starts a throwaway copy of a guest on the node that it would fail over to. The guest keeps running.'),
    open, guests, may('admin') ? starter() : '', h('h2', {}, 'Schedules'), plans, may('admin') ? planner.element : '');
  const loaders = ['/v1/recovery-times', '/v1/rehearsals', '/v1/rehearsals/schedules'].map(path => cached(path, 60000));
  let times = [];
  const pages = pager(50, () => show(guests, list(times, pages)));

  return async function update({ status }) {
    const [found, reports, schedules] = await Promise.all(loaders.map(load => load(status)));
    showNew(open, reports?.[0], latest);
    showNew(guests, times = found, () => times ? list(times, pages) : warning(loaders[0].error));
    showNew(plans, schedules, () => schedules && planned(schedules, planner));
  };
}

function latest(report) {
  if (report?.result !== 'OPEN') {
    const skipped = report?.guests.filter(guest => guest.result === 'not-rehearsed') ?? [];
    return skipped.length > 0
      && warning(named(`The last run left out ${skipped.length}. ${skipped[0].id}: ${skipped[0].detail}`));
  }
  const stop = () => order('Stopping the rehearsal', 'POST', '/v1/drills/stop', { why: 'an operator stopped it on the web page' });
  return h('p', { class: 'banner row' },
    h('span', {}, `Rehearsing ${titleOf(report.pending[0])}; ${report.pending.length - 1} to follow`),
    button('stop-rehearsal', 'Stop', 'operator', stop, 'danger'));
}

function list(times, pages) {
  const columns = ['Guest', 'Result', 'Target', 'Recovery time', 'Date', 'Reason'];
  return [table('Recovery times', columns, pages.slice(times).map(guest => row(columns, [
    h('a', { href: `#/guest/${guest.id}` }, titleOf(guest.id)), result(guest), guest.target ?? '–', recovery(guest),
    guest.date ? time(guest.date) : '–', guest.detail,
  ]))), pages.controls(), h('p', { class: 'row' }, downloads('/v1/recovery-times', 'recovery-times'))];
}

function planned(schedules, planner) {
  if (schedules.length === 0) return h('p', {}, 'No rehearsals are scheduled.');
  const columns = ['Guests', 'Time (UTC)', 'Next', 'Last run', ''];
  return table('Scheduled rehearsals', columns, schedules.map(({ times, next, skipped }) => {
    const [id, title] = [times.rehearsal.guest ?? 'all', subject(times.rehearsal)];
    const remove = async () => await sure(`Remove the schedule for ${title}?`, 'Remove')
      && order('Schedule removed', 'DELETE', `/v1/rehearsals/schedules/${id}`);
    return row(columns, [
      title, times.cron, next ? time(next) : 'never', skipped ? [state('skipped'), ` ${named(skipped)}`] : '',
      may('admin') && h('span', { class: 'row' },
        button(`change-${id}`, 'Edit', 'admin', () => planner.edit(times, title)),
        button(`unschedule-${id}`, 'Remove', 'admin', remove, 'danger')),
    ]);
  }));
}

const bootField = box => field('Boot the copies', box, 'from a read-only view of the disks, without a network');

function starter() {
  const boot = h('input', { id: 'boot', type: 'checkbox' });
  return h('section', {}, h('h2', {}, 'Rehearse all guests'), h('div', { class: 'form' }, bootField(boot),
    button('rehearse-all', 'Run now', 'admin', () => begin({ boot: boot.checked }), 'primary')));
}

function scheduleForm() {
  const boot = h('input', { id: 'schedule-boot', type: 'checkbox' });
  const cron = h('input', { id: 'cron', value: '0 12 * * 0', required: true });
  return editingForm('schedule-all', 'Schedule', {
    heading: 'New schedule for all guests',
    elements: [field('Time (UTC)', cron, 'minute, hour, day, month, day of the week'), bootField(boot)],
    write(times) { [cron.value, boot.checked] = [times.cron, times.rehearsal.boot]; },
    save: edited => order('Rehearsal scheduled', 'POST', `/v1/rehearsals/schedules?create=${!edited}`,
      { ...edited, rehearsal: { ...edited?.rehearsal, boot: boot.checked }, cron: cron.value.trim() }),
  });
}

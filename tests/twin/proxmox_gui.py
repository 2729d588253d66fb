"""Proxmox's own GUI in Chromium. It signs in as a user that it creates, and presses the buttons."""
import json
import secrets
import sys
import tempfile
from pathlib import Path

from proxmox_cluster import Guest, ProxmoxCluster
from proxmox_commands import expect, expect_view, running, stopped
from proxmox_hosts import NODES

sys.path.append(str(Path(__file__).resolve().parent.parent / "Benchmarks"))
from browser import Browser  # noqa: E402

PVE1, PVE2, PVE3 = NODES
USER = "twin@pve"

# Ext JS makes up the ids of its elements, so they are found through its components.
HELPERS = """
const soon = async (what, look) => {
  for (const end = Date.now() + 90000; Date.now() < end; await new Promise(resolve => setTimeout(resolve, 100))) {
    const found = globalThis.Ext?.isReady && look();
    if (found) return found;
  }
  throw new Error(`missing: ${what}; shown: ${document.body.innerText.slice(-1500)}`);
};
const find = query => soon(query, () =>
  Ext.ComponentQuery.query(query).findLast(each => each.isVisible(true) && !each.disabled));
const press = async (text, within = '') => (await find(`${within} button[text="${text}"]`)).el.dom.click();
const choose = async (button, item) => {
  (await find(`button[text="${button}"][menu]`)).showMenu();
  (await find(`menuitem[text="${item}"]`)).itemEl.dom.click();
};
const fill = async (name, value) => {
  const field = await find(`window field[name=${name}]`);
  await soon(`the choices of ${name}`, () => !field.store || field.store.getCount());
  field.setValue(value);
};
const row = async (grid, key, value) => {
  const view = await find(grid);
  const record = await soon(value, () => view.getStore().findRecord(key, value, 0, false, true, true));
  view.getSelectionModel().select(record);
};
const open = async (id, page) => {
  const tree = await find('pveResourceTree');
  await soon(id, () => PVE.data.ResourceStore.getById(id) || id === 'root');
  tree.selectById(id);
  if (page) (await find('pvePanelConfig')).selectById(page);
};
const shows = text => soon(text, () => document.body.innerText.includes(text));
const closeWindows = () => Ext.ComponentQuery.query('window').filter(each => each.isVisible()).forEach(w => w.close());
"""


class Gui:
    def __init__(self, lab: ProxmoxCluster) -> None:
        self.lab = lab

    def walk(self) -> None:
        password = secrets.token_hex(8)
        self.lab.run(PVE1, f"""pveum user delete {USER}; pveum user add {USER} --password {password} &&
            pveum acl modify / --users {USER} --roles Administrator""", check=True)
        guest = Guest(self.lab, "qm")
        with tempfile.TemporaryDirectory() as profile, Browser(profile) as self.browser:
            self._sign_in(password)
            self._guest(guest)
            self._panel(guest)
        guest.remove()
        self.lab.run(PVE1, f"pveum user delete {USER}", check=True)

    def _sign_in(self, password: str) -> None:
        address = json.loads(self.lab.read("/etc/pve/.members"))["nodelist"][PVE1]["ip"]
        target = self.browser.call("Target.createTarget", url="about:blank")["targetId"]
        self.browser.session = self.browser.call("Target.attachToTarget", targetId=target, flatten=True)
        self.browser.call("Emulation.setDeviceMetricsOverride", width=1600, height=1200, deviceScaleFactor=1,
                          mobile=False)
        self.browser.call("Page.navigate", url=f"https://{address}:8006/")
        # Without a subscription, a notice follows.
        self._do(f"""await fill('username', 'twin'); await fill('password', '{password}'); await fill('realm', 'pve');
            await press('Login'); await press('OK', 'messagebox');""")

    def _guest(self, guest: Guest) -> None:
        vm = f"await open('qemu/{guest.number}');"
        self._do(f"{vm} await choose('More', 'Manage HA'); await press('Add', 'window');")
        expect_view("Add to HA", guest, running(PVE1, 1))
        self._do(f"{vm} await press('Migrate'); await fill('target', '{PVE2}'); await press('Migrate', 'window');")
        expect_view("Migrate", guest, running(PVE2, 1))
        self._do(f"""closeWindows(); await open('node/{PVE2}'); await choose('Bulk Actions', 'Bulk Migrate');
            await fill('target', '{PVE3}'); await row('window vmselector', 'vmid', {guest.number});
            await press('Migrate', 'window');""")
        expect_view("Bulk Migrate", guest, running(PVE3, 1))
        self._do(f"""closeWindows(); await soon('the move', () =>
            PVE.data.ResourceStore.getById('qemu/{guest.number}').data.node === '{PVE3}');
            {vm} await choose('Shutdown', 'Reboot'); await press('Yes');""")
        expect_view("Reboot", guest, running(PVE3, 2))
        self._do("await choose('Shutdown', 'Stop'); await press('Yes');")
        expect_view("Stop", guest, stopped(PVE3, 2))
        self._do("await press('Start');")
        expect_view("Start", guest, running(PVE3, 3))

    def _panel(self, guest: Guest) -> None:
        self._do(f"""await open('root', 'ha-rules'); await press('Add', 'pveHANodeAffinityRulesView');
            await fill('resources', [{guest.number}]); await row('pveNodePrioritySelector', 'node', '{PVE1}');
            await press('Add', 'window');""")
        expect_view("a node rule", guest, running(PVE1, 3))
        maintenance = f"await row('pveHAStatusView', 'id', 'lrm:{PVE1}'); await choose('Node Maintenance',"
        self._do(f"await open('root', 'ha'); await shows('AkkaHa mode'); {maintenance} 'Enable'); await press('Yes');")
        expect("the maintenance", True, lambda: guest.view().node != PVE1 and guest.is_settled())
        self._do(f"""await shows('maintenance mode'); await open('qemu/{guest.number}');
            await soon('the move', () => PVE.data.ResourceStore.getById('qemu/{guest.number}').data.node !== '{PVE1}');
            await open('root'); await open('qemu/{guest.number}');
            await press('Migrate'); await fill('target', '{PVE1}'); await press('Migrate', 'window');
            await shows('was dropped'); closeWindows();
            await open('root', 'ha'); {maintenance} 'Disable'); await press('Yes');""")
        expect_view("the end of the maintenance", guest, running(PVE1, 3))
        self._do("""await choose('Disarm HA', 'Freeze'); await press('Yes'); await shows('disarmed, resource mode');
            await press('Arm HA'); await press('Yes'); await shows('armed (CRM');""")
        expect_view("Arm HA", guest, running(PVE1, 3))

    def _do(self, script: str) -> None:
        self.browser.run(HELPERS + script)

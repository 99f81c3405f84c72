import { during } from '../../../lib/progress.ts';
import { MANIFESTS } from '../../cluster/node-files/paths.ts';
import type { Lab } from '../../handle.ts';
import { showWaiting } from '../../host/wait.ts';
import { CURRENT_CONFIG } from '../../rhcos/machine-config.ts';
import type { Fault } from '../fault.ts';
import { restartEverything } from '../shared/kubelet-unit.ts';
import { on, untilHealthy } from '../shared/node-health.ts';
import { reboot } from '../shared/power.ts';

/** Faults in the layer between systemd and the static pods. They need a lab with CRI-O. */

interface Outage extends Pick<Fault, 'name' | 'sentence' | 'symptom' | 'heal'> {
  /** Scripts that run as root on the node. `keep FILE` and `restore FILE` save and restore an original. */
  inject: string;
  revert: string;
  /** How the change takes effect. */
  apply?: (lab: Lab, node: string) => Promise<void>;
  /** A command that succeeds once the symptom has appeared. */
  until: string;
}

const FUNCTIONS = `keep() { [ -e "/var/tmp/original$1" ] || install -Dm "$(stat -c %a "$1")" "$1" "/var/tmp/original$1"; }
restore() { [ ! -e "/var/tmp/original$1" ] || mv "/var/tmp/original$1" "$1"; }
logged() { [ "$(journalctl -b -u "$1" --since -1min -o cat | grep -c "$2")" -ge 3 ]; }`;

const REGISTRIES = '/etc/containers/registries.conf';
const API_MANIFEST = `${MANIFESTS}/kube-apiserver-pod.yaml`;
const RUNTIME = '/usr/libexec/lab/runc';
const STORAGE = '/var/lib/containers/storage';
const NODE_IP_HINT = '/etc/default/nodeip-configuration';
const INTERFACE_HINT = '/etc/ovnk/iface_default_hint';
/** From the range that is reserved for documentation. No packet is sent to it. */
const OTHER_ADDRESS = '192.0.2.10';
/** In the lab's subnet, because cpr connects to it. No other node can have it. */
const SECOND_ADDRESS = String.raw`$(hostname -i | awk -F. -v OFS=. '{ $4 += 10; print }')`;
const CRI_O_FAILS = '[ "$(systemctl show crio -p Result --value)" = exit-code ]';
const STOP_CRI_O =
  'systemctl stop kubelet; crictl ps -q | xargs -r crictl stop -t 0; crictl rmp -fa || :; systemctl stop crio';

const outages: Outage[] = [
  {
    name: 'node-ip-not-found',
    sentence:
      'nodeip-configuration finds no address on the hinted network, so the node never finishes booting.',
    symptom: 'The kubelet and CRI-O are inactive, and systemctl list-jobs shows that they are waiting.',
    heal: 'Remove the hint, and reboot.',
    inject: `echo NODEIP_HINT=${OTHER_ADDRESS} >${NODE_IP_HINT}`,
    revert: `rm -f ${NODE_IP_HINT}`,
    apply: reboot,
    until: "systemctl list-jobs | grep -q 'nodeip-configuration.*running'",
  },
  {
    name: 'node-ip-misselected',
    sentence: 'The node has a second address, and chooses that one when it boots.',
    symptom: 'The Node has the second address, and its etcd pod refuses to start.',
    heal: 'Remove the address, and reboot.',
    inject: `ip address replace ${SECOND_ADDRESS}/24 dev eth0; echo NODEIP_HINT=${SECOND_ADDRESS} >${NODE_IP_HINT}`,
    revert: `ip address del ${SECOND_ADDRESS}/24 dev eth0 || :; rm -f ${NODE_IP_HINT}`,
    apply: reboot,
    until: `grep -qis "expected .* ${SECOND_ADDRESS}" /var/log/pods/*etcd*/*/*.log`,
  },
  {
    name: 'ovs-configuration-failed',
    sentence: 'ovs-configuration fails at boot, because the interface that it used last is gone.',
    symptom: 'The kubelet and CRI-O are inactive, and their journals say "Dependency failed".',
    heal: 'Remove the hint for the interface, and reboot.',
    inject: `mkdir -p /etc/ovnk; echo ens9 >${INTERFACE_HINT}`,
    revert: `rm -f ${INTERFACE_HINT}`,
    apply: reboot,
    until: 'systemctl is-failed -q ovs-configuration',
  },
  {
    name: 'registries-invalid',
    sentence: 'registries.conf was edited manually, and is not valid TOML.',
    symptom: 'CRI-O exits at every start, and the kubelet is inactive.',
    heal: 'Restore the file.',
    inject: `keep ${REGISTRIES}; echo '[[registry' >>${REGISTRIES}`,
    revert: `restore ${REGISTRIES}`,
    apply: restartEverything,
    until: CRI_O_FAILS,
  },
  {
    name: 'machine-config-wrong',
    sentence: "The node's MachineConfig has a registries.conf that is not valid TOML.",
    symptom: 'CRI-O exits at every start, and no file differs from the MachineConfig.',
    heal: 'Restore the file and the MachineConfig.',
    inject: `keep ${REGISTRIES}; keep ${CURRENT_CONFIG}; printf '[[registry' >${REGISTRIES}
      jq -c '(.spec.config.storage.files[] | select(.path == "${REGISTRIES}")).contents.source = "data:,%5B%5Bregistry"' \\
        /var/tmp/original${CURRENT_CONFIG} >${CURRENT_CONFIG}`,
    revert: `restore ${REGISTRIES}; restore ${CURRENT_CONFIG}`,
    apply: restartEverything,
    until: CRI_O_FAILS,
  },
  {
    name: 'image-storage-damaged',
    sentence: "The link files of CRI-O's image layers are empty, as after a power failure.",
    symptom: 'No pod starts on the node, and the kubelet logs "readlink …: invalid argument".',
    heal: 'Delete the storage, so that the images are pulled again.',
    inject: `${STOP_CRI_O}; cd ${STORAGE}/overlay; for link in */link; do : >"$link"; done; rm -f l/*
      systemctl start kubelet`,
    revert: `[ -z "$(find ${STORAGE}/overlay -maxdepth 2 -name link -empty)" ] && exit
      ${STOP_CRI_O}; crio wipe -f; umount -R ${STORAGE}/overlay; rm -rf ${STORAGE}/overlay*; systemctl start kubelet`,
    until: "logged kubelet 'Failed to create sandbox for pod.*readlink'",
  },
  {
    name: 'oci-runtime-refuses',
    sentence: 'The OCI runtime refuses to create any container.',
    symptom: 'No container starts on the node, and the kubelet logs CreateContainerError.',
    heal: 'Restore the runtime.',
    inject: String.raw`mountpoint -q ${RUNTIME} && exit
      sed 's/^previous=/[[ $* != *" create "* ]] || { echo "container_linux.go: setns: permission denied" >\&2; exit 1; }\n&/' \
        ${RUNTIME} >/run/refusing-runc
      chmod +x /run/refusing-runc; mount --bind /run/refusing-runc ${RUNTIME}`,
    revert: `! mountpoint -q ${RUNTIME} || umount --lazy ${RUNTIME}`,
    apply: restartEverything,
    until: "logged kubelet 'start failed in pod kube-.*CreateContainerError'",
  },
  {
    name: 'api-manifest-missing',
    sentence: "The API server's manifest was moved away.",
    symptom: 'The API server on the node stops, and no operator installs it again.',
    heal: 'Move the manifest back.',
    inject: `[ ! -e ${API_MANIFEST} ] || keep ${API_MANIFEST}; rm -f ${API_MANIFEST}`,
    revert: `restore ${API_MANIFEST}`,
    apply: restartEverything,
    until: 'crictl ps --name kube-scheduler -q | grep -q .',
  },
];

export const rhcosOutages = outages.map(faultOf);

function faultOf({ inject, revert, apply, until, ...texts }: Outage): Fault {
  const run = async (lab: Lab, node: string, script: string) => {
    await on(lab, node, 'bash', '-ec', `${FUNCTIONS}\n${script}`);
    await apply?.(lab, node);
  };
  return {
    ...texts,
    async break(lab, node, { progress, signal }) {
      await during(progress, `${node}: ${texts.name} injected`, () => run(lab, node, inject));
      const hasAppeared = async () =>
        (await lab.sh(node, ['bash', '-c', `${FUNCTIONS}\n${until}`])).code === 0 || 'not yet';
      const options = { withinMs: 180_000, everyMs: 2000, signal };
      await showWaiting(progress, `${node}: the symptom has appeared`, hasAppeared, options);
    },
    async healByForce(lab, node, options) {
      const since = new Date();
      await during(options.progress, `${node}: ${texts.name} removed`, () => run(lab, node, revert));
      await untilHealthy(lab, node, since, options);
    },
  };
}

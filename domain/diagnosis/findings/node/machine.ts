import { hostKeyFailures } from '../../../cluster/failure-reason.ts';
import type { MasterObservation } from '../../../cluster/observation.ts';
import {
  classificationOf,
  type Evidence,
  evidenceFrom,
  failedWith,
  valueOf,
} from '../../../cluster/reading.ts';
import { platformOf } from '../../../platform/index.ts';
import { shellWord } from '../../../shell.ts';
import { adviceOnLoss, isReset } from '../../configuration/machine.ts';
import { configurationOf } from '../../configuration/units.ts';
import { type FindingDefinition, type Occurrence, onEachMaster } from '../../definition.ts';

/** The machine at a master's address is no longer the master that the inventory describes. */
export const machineFindings = {
  MasterReset: {
    headline: 'NODE was reset or reinstalled',
    explainsAll: true,
    find: ({ observation, observation: { masters } }) => {
      const reset = masters.filter(isReset);
      const survivor = masters.find(({ apiServer }) => valueOf(apiServer)?.healthy);
      const state =
        'was reset or reinstalled: it has no control plane manifests, no kubelet credentials and no etcd data';
      if (reset.length > 0 && reset.length === masters.length) {
        const which = reset.length === 1 ? reset[0]?.name : 'every master';
        return {
          severity: 'critical',
          headline: `${which} was reset or reinstalled`,
          sentence: `${which} ${state}`,
          evidence: reset.flatMap(missingFiles),
          fix: platformOf(observation).advice.afterTotalLoss,
        };
      }
      return reset.map((master): Occurrence => {
        const found: Occurrence = {
          severity: 'critical',
          node: master.name,
          sentence: `${master.name} ${state}, and must join the cluster again`,
          evidence: missingFiles(master),
        };
        return Object.assign(
          found,
          survivor
            ? { remedy: { runbook: 'MasterReplacement', target: master.name } }
            : { fix: adviceOnLoss(master.name, observation, 'To join it again') },
        );
      });
    },
  },

  HostKeyRejected: {
    headline: 'the SSH host key of NODE has changed or is unknown',
    find: onEachMaster(({ master }, { observation }) => {
      const { name, address, kubelet } = master;
      if (kubelet.known || !failedWith(kubelet, ...hostKeyFailures)) return undefined;
      const next =
        severityOf(master) === 'warning'
          ? 'Then record it with `cpr setup` or, in a rescue, by connecting with `ssh`.'
          : adviceOnLoss(name, observation, 'If it was reinstalled');
      return {
        severity: severityOf(master),
        sentence: `an SSH server responds at ${address}, but not with a host key that is known for ${name}. The machine may have been reinstalled or replaced, or another one may have its address`,
        evidence: [],
        errors: evidenceFrom(kubelet.source, [kubelet.why]),
        fix: `Read the key's fingerprint on the machine's console before you trust the new key. ${next}`,
        commands: ['ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub'],
      };
    }),
  },

  NodeNameChanged: {
    headline: 'the machine of NODE has another hostname',
    explainsAll: true,
    find: onEachMaster(({ master }, { observation }) => {
      const { name, address, kubelet } = master;
      if (kubelet.known) return renamed(master);
      const { reason, found: actual } = classificationOf(kubelet);
      if (reason !== 'WrongNodeName' || actual === undefined) return undefined;
      return {
        severity: severityOf(master),
        sentence: `the machine at ${address} is named ${actual}, not ${name}. A kubelet that starts under another name cannot use the certificate or the Node of ${name}`,
        evidence: evidenceFrom(kubelet.source, [kubelet.why]),
        fix: `If this is another machine, correct the inventory. ${platformOf(observation).advice.onChangedHostname}`,
        commands: restoreHostname(name),
      };
    }),
  },
} satisfies Record<string, FindingDefinition>;

/**
 * Reports a changed hostname on a machine that the node script has identified as this master. The Node may still be
 * Ready, because a running kubelet keeps its name until it restarts.
 */
function renamed(master: MasterObservation): Occurrence | undefined {
  const { name, host } = master;
  const hostname = configurationOf(master)?.nodeName ?? name;
  if (hostname === name) return undefined;
  return {
    severity: severityOf(master),
    misconfiguration: { kind: 'node-name-changed', unit: 'kubelet', name, hostname },
    sentence: `the hostname of ${name} changed to ${hostname}. A kubelet that starts under that name cannot use its certificate or its Node`,
    evidence: evidenceFrom(host?.source ?? '', [
      `${hostname} has the kubelet certificate, the etcd member and the address of ${name}`,
    ]),
    fix: 'Change the hostname back, and keep cloud-init or DHCP from setting it.',
    commands: restoreHostname(name),
  };
}

function restoreHostname(name: string): string[] {
  return [`sudo hostnamectl set-hostname ${shellWord(name)}`, 'sudo systemctl restart kubelet'];
}

function severityOf({ node }: MasterObservation): Occurrence['severity'] {
  return valueOf(node)?.ready === 'True' ? 'warning' : 'critical';
}

function missingFiles(master: MasterObservation): Evidence[] {
  return evidenceFrom(master.host?.source ?? '', [
    `missing on ${master.name}: ${configurationOf(master)?.missingState.join(', ')}`,
  ]);
}

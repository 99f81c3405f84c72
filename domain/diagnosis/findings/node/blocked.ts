import { blockerErrors, describeBlocker } from '../../../cluster/kubelet/blocker.ts';
import type { BlockingUnit } from '../../../cluster/kubelet/evidence.ts';
import { evidenceFrom, valueOf } from '../../../cluster/reading.ts';
import { shellWord } from '../../../shell.ts';
import { type FindingDefinition, type Occurrence, onEachMaster } from '../../definition.ts';

export const blockedUnitFindings = {
  /** Restarting the kubelet or the runtime would only queue it behind the same unit. */
  UnitBlocked: {
    headline: 'a systemd unit keeps NODE from starting',
    breaks: 'services',
    symptomOf: 'services',
    find: onEachMaster(({ master: { name, kubelet } }) => {
      const blocker = valueOf(kubelet)?.blocker;
      if (!blocker) return undefined;
      const sentence = describeBlocker(name, blocker);
      return {
        severity: 'critical',
        headline: `${blocker.name} blocks ${blocker.blocks.replace('.service', '')} on ${name}`,
        sentence,
        evidence: evidenceFrom(kubelet.source, [sentence]),
        errors: blockerErrors(name, blocker),
        ...nextStep(blocker),
      };
    }),
  },
} satisfies Record<string, FindingDefinition>;

/** What OpenShift's units need in order to finish. */
const needs: Record<string, string> = {
  'nodeip-configuration.service':
    'It needs a default route, or an address on the network of NODEIP_HINT in /etc/default/nodeip-configuration.',
  'ovs-configuration.service':
    'It needs an interface with a default route, which it moves into the bridge br-ex.',
  'node-valid-hostname.service': 'It needs a hostname other than localhost, from DHCP or reverse DNS.',
};

function nextStep({ blocks, name, state }: BlockingUnit): Pick<Occurrence, 'fix' | 'commands'> {
  const unit = shellWord(name);
  const start = `sudo systemctl start --no-block ${shellWord(blocks)}`;
  if (state === 'masked')
    return {
      fix: 'Unmask it, unless it was masked on purpose.',
      commands: [`sudo systemctl unmask ${unit}`, start],
    };
  if (state === 'not-found')
    return {
      fix: 'Restore its unit file, or remove the requirement.',
      commands: [`systemctl list-dependencies ${shellWord(blocks)}`],
    };
  const journal = `sudo journalctl -b -u ${unit} -n 50`;
  const atBoot =
    state === 'waiting' ? 'If the node has only just booted, wait. Otherwise correct' : 'Correct';
  if (name in needs)
    return {
      fix: `${atBoot} what the unit reports, and reboot the node. ${needs[name]}`,
      commands: [journal, 'sudo systemctl reboot'],
    };
  return {
    fix: `${atBoot} what the unit reports, and start it again.`,
    commands: [journal, `sudo systemctl restart ${unit}`, start],
  };
}

import type { Finding } from '../../diagnosis/finding.ts';
import { areOnlyWarnings } from '../../incidents/check-summary.ts';
import type { ProposalTriggers, ScriptedDefinition } from './definition.ts';
import { hasPhases } from './structure.ts';

/** What a health check needs to know about a custom runbook that may be proposed. */
export interface ProposableRunbook extends ProposalTriggers {
  name: string;
  /** It cannot be limited to one master. */
  hasPhases: boolean;
}

/** The cluster's worker adds this to the observation of a health check, if it has such runbooks. */
export interface WithProposable {
  proposable?: ProposableRunbook[];
}

export interface CustomChoice {
  name: string;
  /** One sentence on what has triggered the proposal. */
  because: string;
  /** Set if the findings are all about this master. Otherwise, the runbook's `select` decides. */
  node?: string;
  /** The codes of the findings. */
  findings: string[];
  /** None of the findings is critical, or the cause of a critical one. */
  isWarning?: boolean;
}

export function proposableAmong(definitions: readonly ScriptedDefinition[]): ProposableRunbook[] {
  return definitions.flatMap((definition) => {
    const { name, proposeFor } = definition;
    return proposeFor ? { name, hasPhases: hasPhases(definition), ...proposeFor } : [];
  });
}

/** The runbooks that these findings and firing alerts trigger, in the order of the inventory. */
export function chooseCustomRunbooks(
  proposable: readonly ProposableRunbook[],
  findings: Finding[],
  alerts: readonly string[],
): CustomChoice[] {
  return proposable.flatMap((runbook): CustomChoice[] => {
    const { name } = runbook;
    const found = findings.filter(
      ({ code, severity }) => severity !== 'info' && runbook.findings?.includes(code),
    );
    const alert = alerts.find((one) => runbook.alerts?.includes(one));
    const [first] = found;
    if (!first)
      return alert === undefined ? [] : [{ name, because: `The alert ${alert} is firing.`, findings: [] }];
    const { node, sentence } = first;
    const isOneNode = node !== undefined && !runbook.hasPhases && found.every((one) => one.node === node);
    const codes = [...new Set(found.map(({ code }) => code))];
    const isWarning = areOnlyWarnings(found, findings);
    return [{ name, because: sentence, findings: codes, isWarning, ...(isOneNode && { node }) }];
  });
}

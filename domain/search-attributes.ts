/**
 * The search attributes set on runs, so that the Web UI's list shows which clusters need attention without a query. All
 * are Keywords, of which a namespace allows ten. They are never encrypted, so they hold only names and states.
 */
export const searchAttributeNames = ['ClusterId', 'RunbookPhase', 'IncidentState', 'ApprovalState'] as const;

export type SearchAttributeName = (typeof searchAttributeNames)[number];

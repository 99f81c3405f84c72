import { LineCounter, type Node, parseDocument } from 'yaml';
import { z } from 'zod';

/** The format of an audit policy: k8s.io/apiserver, pkg/apis/audit/v1 and its validation. */

const stages = ['RequestReceived', 'ResponseStarted', 'ResponseComplete', 'Panic'] as const;
const levels = ['None', 'Metadata', 'Request', 'RequestResponse'] as const;
const list = z.array(z.string().nullable()).nullish();
const omissions = { omitStages: z.array(z.enum(stages)).nullish(), omitManagedFields: z.boolean().nullish() };
const resourceKeys = { group: z.string().nullish(), resources: list, resourceNames: list };
const ruleKeys = { users: list, userGroups: list, verbs: list, namespaces: list, nonResourceURLs: list };

/** These keys have one valid value. */
export const policyHeader = { apiVersion: 'audit.k8s.io/v1', kind: 'Policy' } as const;

function policySchema(object: typeof z.looseObject | typeof z.strictObject) {
  const rule = object({
    level: z.enum(levels),
    resources: z.array(object(resourceKeys)).nullish(),
    ...ruleKeys,
    ...omissions,
  });
  return object({
    apiVersion: z.literal(policyHeader.apiVersion),
    kind: z.literal(policyHeader.kind),
    metadata: z.looseObject({}).nullish(),
    rules: z.array(rule).min(1),
    ...omissions,
  });
}

/** The API server only warns about unknown and repeated keys. */
const schemas = { lenient: policySchema(z.looseObject), strict: policySchema(z.strictObject) };

/** The keys that decide what is audited. */
export const policyKeys = ['rules', 'level', ...Object.keys({ ...ruleKeys, ...resourceKeys, ...omissions })];
export const policyWords = [...policyKeys, ...Object.entries(policyHeader).flat(), ...stages, ...levels];

/** Returns the policy, or the line of its first error. */
export function parsePolicy(
  text: string,
  mode: keyof typeof schemas,
): { policy: unknown } | { line: number } {
  const lineCounter = new LineCounter();
  const document = parseDocument(text, { version: '1.1', uniqueKeys: mode === 'strict', lineCounter });
  // The API server reads only the first document.
  const error = document.errors.find(({ code }) => code !== 'MULTIPLE_DOCS');
  if (error) return { line: error.linePos?.[0].line ?? 1 };
  const result = schemas[mode].safeParse(document.toJS());
  if (result.success) return { policy: result.data };
  // Report the most deeply nested error, because a missing key is often the result of a mistake further inside.
  const [path = []] = result.error.issues
    .map((issue) => issue.path)
    .toSorted((one, other) => other.length - one.length);
  const node = (document.getIn(path, true) ?? document.getIn(path.slice(0, -1), true)) as Node | undefined;
  return { line: lineCounter.linePos(node?.range?.[0] ?? 0).line };
}

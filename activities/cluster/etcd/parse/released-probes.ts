import { redact } from '../../../common/redact.ts';
import { linesOf, type Values } from '../../../connections/node/script-values.ts';
import { withoutLogLines } from './lossless.ts';
import type { Query, Response, Responses } from './probe.ts';

/** Up to 0.3.0, each script queried etcd in its own way. Open runs still use those scripts. */
export function parseReleasedProbe(values: Values): Responses {
  const { member, members, revision } = values;
  if (member !== undefined) return parseFramedResponses(member);
  if (members !== undefined && !withoutLogLines(members).trimStart().startsWith('{'))
    return { members: parseMemberFields(members, revision) };
  const responses: Responses = {};
  for (const query of ['status', 'members', 'alarms', 'read'] as const) {
    const body = values[query];
    if (body !== undefined)
      responses[query] = body ? { body } : { error: 'no response', cause: 'connection' };
  }
  return responses;
}

/** etcdctl failed before it connected. */
const etcdctlFaults = /private key does not match|no such file or directory|failed to find any PEM data/;

/**
 * From `observe-etcd.sh`: `@@ask <name>`, the response, and `@@end <name> <code> <last line of standard error>`. No JSON
 * line starts like that, so a member's name cannot forge an end marker. A response without one is truncated and ignored.
 */
function parseFramedResponses(text: string): Responses {
  const responses: Responses = {};
  const frames = text.matchAll(/(?:^|\n)@@ask ([a-z]+)((?:\n(?!@@)[^\n]*)*)\n@@end \1 (\d{1,3}) ?([^\n]*)/g);
  for (const [, query, output = '', code, error = ''] of frames) {
    const body = output.trim();
    // `endpoint health` exits with 1 if any member is unhealthy.
    const succeeded = query === 'reach' ? body.startsWith('[') : code === '0';
    responses[query as Query] = succeeded
      ? { body }
      : {
          error: redact(error, 200) || `exit code ${code}`,
          cause: etcdctlFaults.test(error) ? 'probe' : 'member',
        };
  }
  return responses;
}

/**
 * From `read-members.sh`: `etcdctl -w fields member list`. Any other line is an error, because members missing from a
 * truncated list would appear to be removed.
 */
function parseMemberFields(text: string, revision: string | undefined): Response {
  const lines = linesOf(withoutLogLines(text));
  const unexpected = lines.find((line) => !/^"\w+" : (\w+|".*")$/.test(line));
  if (unexpected !== undefined)
    return {
      error: `unexpected output from etcdctl member list: '${redact(unexpected, 200)}'`,
      cause: 'probe',
    };
  const [head = '', ...blocks] = lines.join('\n').split(/^(?="ID" : )/m);
  const header = {
    cluster_id: fieldsIn(head, 'ClusterID')[0],
    member_id: fieldsIn(head, 'MemberID')[0],
    revision,
  };
  const members = blocks.map((block) => ({
    ID: fieldsIn(block, 'ID')[0],
    name: fieldsIn(block, 'Name')[0],
    peerURLs: fieldsIn(block, 'PeerURL'),
    clientURLs: fieldsIn(block, 'ClientURL'),
    isLearner: fieldsIn(block, 'IsLearner')[0] !== 'false',
  }));
  return { body: JSON.stringify({ header, members }) };
}

function fieldsIn(block: string, name: string): string[] {
  return [...block.matchAll(new RegExp(`^"${name}" : "?(.*?)"?$`, 'gm'))].map(([, value = '']) => value);
}

import { isDeepStrictEqual } from 'node:util';
import { parse, parseAllDocuments } from 'yaml';
import { applyEdits, type Edit, editsBetween } from './edits.ts';
import { inKubeadmFormat } from './working-pod.ts';

/** Keeps the formatting of a YAML file from counting as a difference. */

/** More changed lines than this suggest that a tool has reformatted the file. */
const MANY_EDITS = 12;

/** Returns both texts in kubeadm's format, if that leaves far fewer differences. */
export function inCommonFormat(current: string, reference: string): [current: string, reference: string] {
  const count = editsBetween(current, reference).length;
  if (count <= MANY_EDITS) return [current, reference];
  try {
    const [own = '', wanted = ''] = [current, reference].map((text) =>
      inKubeadmFormat(parse(text, { version: '1.1', logLevel: 'error' })),
    );
    if (editsBetween(own, wanted).length < count / 2) return [own, wanted];
  } catch {
    // The file is not YAML, or is damaged.
  }
  return [current, reference];
}

/** Swapped keys, or a list in flow style, are up to this many neighboring edits. */
const MAX_NEIGHBORS = 3;

/** Limits the trial reverts, because each one parses the file, which blocks the worker. */
const MAX_EDITS_TRIED = 30;

/** Drops the edits of a valid YAML file that change no value, such as quotes, comments and the order of keys. */
export function withoutRestyling(edits: Edit[], text: string): Edit[] {
  if (edits.length === 0 || edits.length > MAX_EDITS_TRIED) return edits;
  const content = contentOf(text);
  if (!content) return edits;
  let kept = edits;
  for (let size = 1; size <= MAX_NEIGHBORS; size++) {
    const groups = kept.map((_, index) => kept.slice(index, index + size));
    const restyled = new Set(
      groups
        .filter((group) => group.length === size && !group.some(hasTab))
        .filter((group) => isDeepStrictEqual(contentOf(applyEdits(text, group)), content))
        .flat(),
    );
    kept = kept.filter((edit) => !restyled.has(edit));
  }
  return kept;
}

/** Kubernetes rejects tabs in more places than this parser does. */
function hasTab({ found }: Edit): boolean {
  return found.some((line) => line.includes('\t'));
}

/** Undefined if the text is invalid. Kubernetes reads a text that starts with a brace as JSON. */
function contentOf(text: string): unknown[] | undefined {
  try {
    if (text.trimStart().startsWith('{')) return [JSON.parse(text)];
    const documents = parseAllDocuments(text, { version: '1.1', logLevel: 'error' });
    if (documents.some(({ errors }) => errors.length > 0)) return undefined;
    const values = documents.map((document): unknown => document.toJS());
    // A file may end with a document separator.
    return values.filter((value, index) => index === 0 || value !== null);
  } catch {
    return undefined;
  }
}

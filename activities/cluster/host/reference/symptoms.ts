import { redactSetting } from '../changes/redact-setting.ts';
import type { Edit } from './edits.ts';

/** An observation is stored in Temporal. */
const MAX_SYMPTOMS = 10;

/** The words by which an error can point to an edit without quoting it. `text`: the edited file. */
export function symptomsOf({ found, expected }: Edit, text: string): string[] {
  const [own, wanted] = [found.join('\n'), expected.join('\n')];
  return [
    ...(/\bhttps?_proxy\b/i.test(own) && wanted === '' ? ['proxyconnect'] : []),
    ...(wanted.includes('--encryption-provider-config') ? ['tried to read encrypted data'] : []),
    ...tablesNamedBy(own, text).flatMap(pathsIn),
  ].slice(0, MAX_SYMPTOMS);
}

/** A TOML setting can select tables by name, as `default_runtime_name` does. */
function tablesNamedBy(setting: string, text: string): string[] {
  const [, name] = /^\s*\w+\s*=\s*["']([\w-]+)["']$/.exec(setting) ?? [];
  if (name === undefined) return [];
  const header = new RegExp(`^\\s*\\[.*\\.["']?${name}["']?[.\\]]`);
  return text.split(/^(?=[ \t]*\[)/m).filter((table) => header.test(table));
}

function pathsIn(table: string): string[] {
  return table.split('\n').flatMap((line) => redactSetting(line).match(/(?<=["'])(\/[\w.-]+){2,}/g) ?? []);
}

import { redactSetting } from '../changes/redact-setting.ts';
import type { Edit } from './edits.ts';

/** Limits the number of symptoms, because the observation is stored in Temporal. */
const MAX_SYMPTOMS = 10;

/** The words by which an error can point to an edit without quoting it. `text`: the edited file. */
export function symptomsOf({ found, expected }: Edit, text: string): string[] {
  const [own, wanted] = [found.join('\n'), expected.join('\n')];
  const addsProxy = /\bhttps?_proxy\b/i.test(own) && wanted === '';
  const changesEncryption = wanted.includes('--encryption-provider-config');
  return [
    ...(addsProxy ? ['proxyconnect'] : []),
    ...(changesEncryption ? ['tried to read encrypted data'] : []),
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

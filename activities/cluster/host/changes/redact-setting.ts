import { distance } from '../../../../domain/did-you-mean.ts';
import { redact } from '../../../common/redact.ts';

/** `value` is that of an environment variable or a header, whose name is on another line. */
const secretName = /pass|pwd|secret|token|credential|auth(?!ori[zt]|entic)|authorization$|key|pin$|^value$/i;
const pathName = /(file|path|dir|config|-key)$/i;
/** Settings whose values are ordinary words. */
const publicName =
  /^(name|namespace|kind|apiVersion|component|tier|level|scheme|protocol|Restart)$|(image|plugins|mode|gates|driver|policy|types?|runtime(_name)?|snapshotter|controllers|version|suites|-state|-override|ClassName|Domain|-provider|runtime-config|-plugin)$/i;

const path = /^(unix:\/\/|-)?\/[a-z\d._-]+(\/[\w.*-]*)*$/;
const harmless = [
  path,
  /^-?\d{1,10}(\.\d+)?([KMGT]i?|[hms%]|ms)?(\d+[ms])*$/,
  /^(\d{1,3}\.){3}\d{1,3}([:/]\d+)?$/,
  /^([\w.-]+=)?https?:\/\/[\w.-]+(:\d{1,5})?\/?$/,
  /^\$[A-Z_]+$/,
];

/** `--name=`, `--name `, `name: `, `name = ` or `NAME=`, but not the padding of base64. */
const namePattern =
  /^[\s"'#[{-]*?(?:--([a-z][a-z\d-]*)(?:[=\s]|(?=["',]*$))|((?:k8s|x509|[A-Za-z_./-]){1,80})["']?(?::(?:\s|$)|\s+=|=(?![="',\s]*$)|(?<=_[A-Z]+|ExecStart)=))/;
const tomlTable = /^\[+(plugins\.[\w."'-]+|[A-Z]?[a-z_.]+)\]+$/;

/** Redacts a line of a configuration file. Names are kept, and a value only if it is known to be harmless. */
export function redactSetting(line: string): string {
  const text = line.trim().slice(0, 2000);
  return indented(line, tomlTable.test(text) ? text : redactValue('', text));
}

/** Like `redactSetting`, but also keeps a line that is known to be public, or is a misspelling of one. */
export function redactAgainst(line: string, publicLines: string[]): string {
  const text = line.trim().slice(0, 400);
  const isPublic = publicLines.some((one) => distance(text, one.trim().slice(0, 400)) <= 6);
  return isPublic ? indented(line, text) : redactSetting(line);
}

/** Indentation is often the mistake. */
function indented(line: string, text: string): string {
  return /^[ \t]{0,40}/.exec(line)![0].replaceAll('\t', String.raw`\t`) + redact(text, 200);
}

function redactValue(name: string, text: string): string {
  // What follows a secret may be part of it.
  if (secretName.test(name) && !isHarmless(name, text.split(' --')[0]!)) return hidden(text);
  if (isHarmless(name, text)) return text;
  const [start, flag, key] = namePattern.exec(text) ?? [];
  const canNest = flag !== undefined || ['', 'Environment', 'DefaultEnvironment'].includes(name);
  if (start && canNest) return start + redactValue(flag ?? key!, text.slice(start.length));
  const [, first = '', rest] = /^(.+?)( --[a-z].*)$/.exec(text) ?? [];
  return rest ? redactValue(name, first) + redactValue('', rest) : hidden(text);
}

function hidden(text: string): string {
  return `${/^\s*([#-] )?/.exec(text)![0]}[redacted]`;
}

function isHarmless(name: string, value: string): boolean {
  const words = value.split(/[\s"',[\]{}]+/).filter((word) => !/^(|[-#|>\\]|true|false|null)$/.test(word));
  const isList = !/[^\s,[]\s+[^\s\]\\]/.test(value);
  return words.every((word) => {
    if (secretName.test(name)) return pathName.test(name) && path.test(word);
    if (name === '') return /^(etcd|kube-[a-z-]+|cri|(\d+\.){3}\d+)$/.test(word);
    const isPlain = /^(?!--)[\w*./:-]+(=true|=false|@sha256:[\da-f]+)?$/.test(word) && !word.endsWith(':');
    return (publicName.test(name) && isPlain && isList) || harmless.some((shape) => shape.test(word));
  });
}

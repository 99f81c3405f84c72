import assert from 'node:assert/strict';
import { basename } from 'node:path';
import { test } from 'node:test';
import { filesOf, librariesOf, sources } from '../../../activities/shell/scripts.ts';
import { platformNames } from '../../../domain/platform/platform.ts';
import { nodeScripts } from '../../../domain/run/node-scripts.ts';
import { type Scope, scopesOf } from '../support/shell-scopes.ts';

const scopes = new Map([...sources].map(([file, text]) => [file, scopesOf(text)]));
const functionsIn = (file: string) => scopes.get(file)!.slice(1);
const libraries = [...sources.keys()].filter((file) => file.startsWith('shell/lib/'));
const platformLibraries = platformNames.flatMap(librariesOf);
const dispatcher = 'shell/lib/platform/platform.sh';
const isUpperCase = (name: string) => name === name.toUpperCase();
/** Set by bash or by the worker. */
const predefined = /^(CPR_\w+|BASH\w+|SECONDS|EPOCHREALTIME|COPROC)$/;
const assertNone = (problems: string[]) => assert.deepEqual([...new Set(problems)], []);

/** The top level of each file, and every function that it can call on any platform. */
function reachable(all: Scope[]): Scope[] {
  const reached = new Set(all.filter(({ name }) => name === ''));
  for (const { words } of reached) {
    for (const scope of all)
      if (
        words.has(scope.name) ||
        (words.has(scope.name.replace(/^\w+/, '$PLATFORM')) && isOfPlatform(scope))
      )
        reached.add(scope);
  }
  return [...reached];
}

function isOfPlatform({ name }: Scope): boolean {
  return platformNames.some((platform) => name.startsWith(`${platform}::`));
}

const scripts = nodeScripts.map((script) => {
  const all = filesOf(script).flatMap((file) => scopes.get(file)!);
  return { script, all, reached: reachable(all) };
});

test('every file has a unique base name and is part of a script', () => {
  assert.equal(new Set([...sources.keys()].map((file) => basename(file))).size, sources.size);
  assert.deepEqual(new Set(nodeScripts.flatMap(filesOf)), new Set(sources.keys()));
});

test('no script can call an undefined function', () => {
  assertNone(
    scripts.flatMap(({ script, all, reached }) => {
      const defined = new Set(all.map(({ name }) => name));
      const called = reached.flatMap(({ words, commands }) => [
        ...[...words].filter((word) => /^\w+::\w+$/.test(word)),
        ...[...commands].filter((word) => /^(\w+_\w+|finish)$/.test(word)),
      ]);
      return called.filter((name) => !defined.has(name)).map((name) => `${script}: ${name}`);
    }),
  );
});

test('functions use only their own locals and declared upper-case globals', () => {
  assertNone(
    scripts.flatMap(({ all, reached }) => {
      const declared = new Set(all.flatMap(({ name, assigned }) => (name === '' ? [...assigned] : [])));
      return reached.flatMap(({ name, assigned, read, locals }) =>
        [...assigned.union(read).difference(locals)]
          .filter((variable) => !predefined.test(variable))
          .filter((variable) => !declared.has(variable) || (name !== '' && !isUpperCase(variable)))
          .map((variable) => `${name}: ${variable}`),
      );
    }),
  );
});

test('libraries have upper-case globals, and functions with a namespace and one definition', () => {
  assertNone(
    libraries.flatMap((file) => [...scopes.get(file)![0]!.assigned]).filter((name) => !isUpperCase(name)),
  );
  const names = libraries.flatMap(functionsIn).map(({ name }) => name);
  // time-limits.sh wraps these two programs.
  assertNone(names.filter((name) => !name.includes('::') && !['timeout', 'curl'].includes(name)));
  assertNone(names.filter((name, index) => names.indexOf(name) !== index && name !== 'cpr::before_failure'));
});

const publicIn = (files: string[], namespace: string) =>
  files
    .flatMap(functionsIn)
    .flatMap(({ name }) => new RegExp(`^${namespace}::([a-z].*)`).exec(name)?.[1] ?? [])
    .toSorted();

test('each platform library defines exactly the platform functions', () => {
  for (const name of platformNames)
    assert.deepEqual(publicIn(librariesOf(name), name), publicIn([dispatcher], 'platform'));
});

function matches(pattern: RegExp, except: string[] = []): string[] {
  return [...sources]
    .filter(([file]) => !except.includes(file))
    .flatMap(([file, text]) => (text.match(pattern) ?? []).map((match) => `${file}: ${match}`));
}

test("shared code neither reads the platform's name nor calls one platform's functions", () => {
  assertNone(matches(/(?<!cpr::report installed ")\$\{?\w*PLATFORM\b/g, [dispatcher]));
  assertNone(matches(new RegExp(`(${platformNames.join('|')})::\\w+`, 'g'), platformLibraries));
});

test('every function has a comment, which for a platform function is in platform.sh', () => {
  assertNone(matches(/(?<!^#.*\n)^[\w:]+\(\)/gm, platformLibraries));
});

test('shfmt cannot mistake an array key for a subtraction', () => {
  assertNone(matches(/(\$\{\w+|^ *\w*)\[[a-z]+ ?- ?[a-z][^\]]*\]/gm));
});

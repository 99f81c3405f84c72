import { readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { VERSION as TEMPORAL_VERSION } from '../../worker/local-server/sources.ts';
import type { Dependency } from './dependencies.ts';
import { manifest, root } from './project.ts';

const LICENSE_FILE = /^((un)?licen[cs]e|copying|notice)([.-](?!.*\b([cm]?[jt]s|json|map)$).*)?$/i;

/** For packages that name their license, but do not include its text. */
const STANDARD_TEXTS: Readonly<Record<string, string>> = {
  'Apache-2.0': join(root, 'LICENSE'),
  MIT: join(import.meta.dirname, 'mit-license.txt'),
};

const INTRODUCTION = `This archive of control-plane-recovery includes the following software. LICENSE has the license of
control-plane-recovery itself.

Each text is the one that the publisher distributes, or else the standard text of the license that the publisher names.
Two programs have further libraries compiled in, for which their publisher distributes no texts. The command
"go version -m libexec/temporal" lists those of the Temporal CLI, and node_modules/@temporalio/core-bridge/Cargo.lock
lists those of Temporal's SDK.`;

/** The text of THIRD-PARTY-LICENSES.txt. `node` is the directory of the Node package. */
export async function thirdPartyLicenses(node: string, dependencies: readonly Dependency[]): Promise<string> {
  const temporal = standardText('MIT', 'Temporal Technologies Inc. and Uber Technologies, Inc.');
  const sections = [
    INTRODUCTION,
    `Node.js ${(await manifest(node)).version} (libexec/node)\n\n${readFileSync(join(node, 'LICENSE'), 'utf8')}`,
    `Temporal CLI ${TEMPORAL_VERSION} (libexec/temporal)\n\n${temporal}`,
    ...new Set(dependencies.map(licenseSection)),
  ];
  return `${sections.map((section) => section.trim()).join(`\n\n${'='.repeat(80)}\n`)}\n`;
}

/** Throws if the package's license is unknown, so that nothing is distributed without one. */
export function licenseSection({
  path,
  manifest: { name, version, license, author },
  files,
}: Dependency): string {
  const found = files.flatMap((file) =>
    'from' in file && LICENSE_FILE.test(basename(file.path)) ? file : [],
  );
  const holder = (typeof author === 'object' ? author.name : author) ?? `the authors of ${name}`;
  // A license in a subdirectory covers only the code there.
  const standard = found.some((file) => dirname(file.path) === path) ? '' : standardText(license, holder);
  if (standard === undefined)
    throw new Error(
      `${name} has no license file. Add the text of its license (${license}) in ${import.meta.filename}.`,
    );
  const texts = new Set([standard, ...found.map(({ from }) => readFileSync(from, 'utf8'))]);
  return [`${name} ${version}`, ...texts].filter(Boolean).join('\n\n');
}

function standardText(license: string, holder: string): string | undefined {
  const file = STANDARD_TEXTS[license];
  return file && `Copyright (c) ${holder}\n\n${readFileSync(file, 'utf8')}`;
}

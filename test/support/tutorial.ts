import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

const tutorial = readFileSync(join(import.meta.dirname, '../../docs/custom-runbooks.md'), 'utf8');

/** The first code block of docs/custom-runbooks.md in this language. */
export function tutorialBlock(language: string): string {
  return tutorial.split(`\`\`\`${language}\n`)[1]!.split('```')[0]!;
}

/** Writes the code blocks whose first line is a comment with a path. */
export function writeTutorialFiles(directory: string): void {
  for (const [, text, path] of tutorial.matchAll(/```\w+\n((?:\/\/|#) (\.\/\S+)\n.*?)```/gs)) {
    mkdirSync(dirname(join(directory, path!)), { recursive: true });
    writeFileSync(join(directory, path!), text!);
  }
}

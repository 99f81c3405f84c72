import { Option } from 'commander';
import type { CprCommand } from '../../declare-command.ts';
import { failure } from '../../failure.ts';

export interface ParameterOptions {
  runbook?: string;
  param?: string[];
}

export function addParameterOption(command: CprCommand): CprCommand {
  return command.addOption(
    new Option(
      '--param <name=value>',
      'Parameter of the custom runbook that --runbook names; repeat it for each parameter',
    ).argParser((value, before: string[] | undefined) => [...(before ?? []), value]),
  );
}

/** The text of each `--param`, by name. */
export function parameterTexts({ param = [], runbook }: ParameterOptions): Record<string, string> {
  if (param.length > 0 && runbook === undefined)
    throw failure('BadUsage', {
      what: '--param requires --runbook.',
      next: 'Add --runbook with the name of the custom runbook.',
    });
  const texts = new Map<string, string>();
  for (const assignment of param) {
    const [, name, text = ''] = /^([^=]+)=(.*)$/s.exec(assignment) ?? [];
    if (name === undefined || texts.has(name))
      throw failure('BadUsage', {
        what: name === undefined ? '--param needs a name and a value.' : `--param ${name} is given twice.`,
        next: 'Give each parameter once, as in --param days=7.',
      });
    texts.set(name, text);
  }
  return Object.fromEntries(texts);
}

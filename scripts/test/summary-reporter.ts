import { relative } from 'node:path';
import type { TestEvent } from 'node:test/reporters';
import { emptyResult, type Result } from './result.ts';

/** A `node --test` reporter that writes a `Result` as JSON. Unlike Node's own summary, it counts skipped and failed suites. */
// oxlint-disable-next-line import/no-default-export -- Node loads a reporter by its default export
export default async function* summaryReporter(events: AsyncIterable<TestEvent>): AsyncGenerator<string> {
  const result = emptyResult();
  for await (const event of events) count(result, event);
  yield JSON.stringify(result);
}

function count(result: Result, { type, data }: TestEvent): void {
  if (type === 'test:fail') {
    // A parent fails with its subtests, which are already counted.
    if ((data.details.error as { failureType?: string }).failureType === 'subtestsFailed') return;
    result.failed.push({ name: data.name, file: relative(process.cwd(), data.file ?? '') });
  } else if (type === 'test:pass') {
    const reason = data.skip || data.todo;
    if (reason) result.skipped.push(reason === true ? data.name : reason);
    else if (data.details.type !== 'suite') result.passed += 1;
  }
}

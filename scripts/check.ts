import { checkAll, CHECKS } from './test/checks.ts';

const { failures, skipped, seconds } = await checkAll();
for (const { name, output } of failures) console.error(`${name}\n${output}\n`);
for (const sentence of skipped) console.error(sentence);
if (failures.length === 0) console.log(`${CHECKS.length - skipped.length} checks passed (${seconds} s).`);
else process.exitCode = 1;

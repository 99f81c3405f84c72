import { registerHooks } from 'node:module';

// Runs each argument as a command line against a fake Temporal, and prints the modules that each one adds.
const root = new URL('../../../', import.meta.url).href;
const loaded: string[] = [];
registerHooks({
  load(url, context, next) {
    if (url.startsWith(root) && url.endsWith('.ts')) loaded.push(url.slice(root.length));
    return next(url, context);
  },
});
const { cpr } = await import('./console.ts');
const byLine: Record<string, string[]> = {};
for (const line of process.argv.slice(2)) {
  await cpr(line);
  byLine[line] = loaded.splice(0);
}
console.log(JSON.stringify(byLine));

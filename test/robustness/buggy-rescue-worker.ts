import { registerHooks } from 'node:module';

/** The product's command line, whose rescues have the bug in SEEDED_BUG. */
const replacements: Record<string, string | false> = {
  '../../worker/activities.ts': import.meta.resolve('./bugs.ts'),
  // A rescue diagnoses without an activity.
  '../../domain/diagnosis/diagnose.ts':
    process.env['SEEDED_BUG'] === 'healthy is true' &&
    'data:text/javascript,export const diagnose = () => []',
};

registerHooks({
  resolve(specifier, context, next) {
    const isRescue = context.parentURL?.includes('/client/rescue/');
    return next((isRescue && replacements[specifier]) || specifier, context);
  },
});
await import('../../client/main.ts');

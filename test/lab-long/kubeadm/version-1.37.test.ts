import { testVersion } from './support/versions.ts';

await testVersion('1.37');

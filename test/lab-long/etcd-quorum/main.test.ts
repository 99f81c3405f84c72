import { testFourWays } from './support/four-ways.ts';
import { openNight } from './support/night.ts';

testFourWays(await openNight('quomain', '10.70.0', 'main'));

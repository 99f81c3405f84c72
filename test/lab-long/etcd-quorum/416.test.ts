import { testFourWays } from './support/four-ways.ts';
import { openNight } from './support/night.ts';

testFourWays(await openNight('quo416', '10.71.0', '4.16'));

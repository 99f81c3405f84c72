import { type Difference, referenceNames, unnamedSetting } from '../../../domain/cluster/host/differences.ts';
import { describeDifference, diffOf } from '../../../domain/diagnosis/differences/describe.ts';
import type { Finding } from '../../../domain/diagnosis/finding.ts';
import { joinNonEmpty, labeled, plural } from '../../render/text.ts';
import { formatTime } from '../../render/time.ts';
import type { View } from '../../render/view.ts';
import { paintDiff } from './render-changes.ts';

const SHORT_LIST = 3;

/** The differences that explain the finding, with their lines. The others are only named, unless `wide` is set. */
export function renderDifferences({ differences }: Pick<Finding, 'differences'>, view: View): string {
  if (!differences) return '';
  const { blamed, others } = differences;
  const shown = view.wide ? blamed : blamed.slice(0, SHORT_LIST);
  const more = blamed.length - shown.length;
  return joinNonEmpty([
    ...shown.map((one, index) => renderDifference(index === 0 ? 'Differs' : '', one, view)),
    more > 0 ? labeled('', `Add -o wide for ${plural(more, 'more difference')}.`, view.style) : '',
    renderOthers(others, view),
  ]);
}

function renderDifference(label: string, difference: Difference, { now, style }: View): string {
  const { id, path, line, at, reference, setting } = difference;
  const place = setting === undefined ? describeDifference(difference) : `${path}, line ${line}`;
  const details = at ? `ID ${id}, written ${formatTime(at, now)}` : `ID ${id}`;
  const legend = setting === undefined ? '' : ` On the node (-) and in ${referenceNames[reference]} (+):`;
  return labeled(label, `${place} (${details}).${legend}`, style, paintDiff(diffOf(difference), style));
}

function renderOthers(others: Difference[], view: View): string {
  if (others.length === 0) return '';
  const stay = others.length === 1 ? 'stays as it is' : 'stay as they are';
  const count = `${plural(others.length, 'other difference')} ${stay}`;
  if (view.wide)
    return joinNonEmpty([
      labeled('Unrelated', `${count}.`, view.style),
      ...others.map((one) => renderDifference('', one, view)),
    ]);
  const names = [...new Set(others.map(nameOf))];
  const ending = names.length > SHORT_LIST ? ', …' : '.';
  return labeled('Unrelated', `${count}: ${names.slice(0, SHORT_LIST).join(', ')}${ending}`, view.style);
}

function nameOf({ setting = unnamedSetting, path }: Difference): string {
  return setting === unnamedSetting ? path : setting;
}

import { linksOf, type Message } from '../notification.ts';
import { formatUtc } from '../text.ts';

/** Teams rejects a card of more than 28 kB. These limits leave room for the rest of it. */
const maxListedBytes = 18_000;
const maxNamesLength = 4_000;

/**
 * An Adaptive Card for the Teams workflow "When a Teams webhook request is received". It uses TextRun elements, which
 * are shown verbatim, because a TextBlock would interpret Markdown. Several messages become a digest.
 */
export function forTeams(messages: Message[]): object {
  const [only] = messages;
  const content = {
    $schema: 'http://adaptivecards.io/schemas/adaptive-card.json',
    type: 'AdaptiveCard',
    version: '1.4',
    ...(only && messages.length === 1 ? single(only) : digest(messages)),
    msteams: { width: 'Full' },
  };
  const contentType = 'application/vnd.microsoft.card.adaptive';
  return { type: 'message', attachments: [{ contentType, contentUrl: null, content }] };
}

function single(message: Message): object {
  const { sentence, details, until, command } = message;
  const actions = actionsOf(message);
  return {
    // Used where the card is not rendered: in the chat list and by screen readers.
    speak: sentence,
    body: [
      line(sentence, { weight: 'Bolder' }),
      ...details.map((detail) => line(detail)),
      ...(until === undefined ? [] : [line(`Until ${formatUtc(until)}`)]),
      ...(command === undefined ? [] : [line(command, { fontType: 'Monospace' })]),
    ],
    ...(actions.length > 0 && { actions }),
  };
}

function digest(messages: Message[]): object {
  const title = `${messages.length} notifications from cpr`;
  let bytes = 0;
  const lines = messages
    .map((message) => line(message.sentence, { selectAction: actionsOf(message)[0] }))
    .filter((one) => (bytes += new TextEncoder().encode(JSON.stringify(one)).length) <= maxListedBytes);
  const rest = messages.slice(lines.length).map(({ cluster }) => cluster);
  const names = [...new Set(rest)].join(', ');
  const clusters = names.length > maxNamesLength ? '' : `, about ${names}`;
  const more = `And ${rest.length} more${clusters}.`;
  return {
    speak: title,
    body: [
      line(title, { weight: 'Bolder' }),
      ...lines,
      ...(rest.length > 0 ? [line(more)] : []),
      line('cpr status', { fontType: 'Monospace' }),
    ],
  };
}

function actionsOf(message: Message): object[] {
  return linksOf(message).map(({ url, title }) => ({ type: 'Action.OpenUrl', title, url }));
}

function line(text: string, style: object = {}): object {
  return { type: 'RichTextBlock', inlines: [{ type: 'TextRun', text, ...style }] };
}

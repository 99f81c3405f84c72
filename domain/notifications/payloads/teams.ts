import { linksOf, type Message } from '../notification.ts';
import { formatUtc } from '../text.ts';

/**
 * An Adaptive Card for the Teams workflow "When a Teams webhook request is received". It uses TextRun elements, which
 * are shown verbatim, because a TextBlock would interpret Markdown.
 */
export function forTeams(message: Message): object {
  const { sentence, details, until, command } = message;
  const actions = linksOf(message).map(({ url, title }) => ({ type: 'Action.OpenUrl', title, url }));
  const content = {
    $schema: 'http://adaptivecards.io/schemas/adaptive-card.json',
    type: 'AdaptiveCard',
    version: '1.4',
    // Used where the card is not rendered: in the chat list and by screen readers.
    speak: sentence,
    body: [
      line(sentence, { weight: 'Bolder' }),
      ...details.map((detail) => line(detail)),
      ...(until === undefined ? [] : [line(`Until ${formatUtc(until)}`)]),
      ...(command === undefined ? [] : [line(command, { fontType: 'Monospace' })]),
    ],
    ...(actions.length > 0 && { actions }),
    msteams: { width: 'Full' },
  };
  const contentType = 'application/vnd.microsoft.card.adaptive';
  return { type: 'message', attachments: [{ contentType, contentUrl: null, content }] };
}

function line(text: string, style: Record<string, string> = {}): object {
  return { type: 'RichTextBlock', inlines: [{ type: 'TextRun', text, ...style }] };
}

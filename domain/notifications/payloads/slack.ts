import { linksOf, type Message } from '../notification.ts';
import { formatUtc } from '../text.ts';

/**
 * A Slack incoming webhook payload. Text from a cluster or a user is sent as plain text, because formatting could turn
 * a name into a link or a channel-wide mention.
 */
export function forSlack(message: Message): object {
  const { sentence, details, until, command } = message;
  const rest = [
    ...(until === undefined ? [] : [`Until ${localTime(until)}`]),
    ...(command === undefined ? [] : [`\`\`\`${escaped(command)}\`\`\``]),
    ...linksOf(message).map(({ url, title }) => `<${escaped(url)}|${title}>`),
  ];
  return {
    // Used for mobile notifications and screen readers.
    text: escaped(command === undefined ? sentence : `${sentence} ${command}`),
    blocks: [
      plainText(sentence),
      ...(details.length > 0 ? [plainText(details.join('\n'))] : []),
      ...(rest.length > 0 ? [{ type: 'section', text: { type: 'mrkdwn', text: rest.join('\n') } }] : []),
    ],
  };
}

/** Slack rejects messages with longer text. */
const maxTextLength = 3_000;

function plainText(text: string): object {
  return { type: 'section', text: { type: 'plain_text', text: text.slice(0, maxTextLength), emoji: false } };
}

/** Slack renders this in the reader's time zone. */
function localTime(time: string): string {
  return `<!date^${Math.floor(Date.parse(time) / 1000)}^{time}, {date_long}|${formatUtc(time)}>`;
}

/** Escapes Slack's three control characters. */
function escaped(text: string): string {
  return text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
}

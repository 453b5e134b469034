// The node's own sentences. They may quote users' text, so only the backticks around commands are markup.
import type { ApiError } from '../api/client';

export function Message({ text }: { text: string }) {
  return <>{text.split(/`([^`]+)`/).map((part, index) => (index % 2 === 0 ? part : <code key={index}>{part}</code>))}</>;
}

/** Turns the JSON pointer `/lines/0/item` into `lines › 1 › item`, as the console names a field everywhere else. */
function fieldPath(pointer: string): string {
  const nameOf = (part: string) => (/^\d+$/.test(part) ? Number(part) + 1 : part.replaceAll('~1', '/').replaceAll('~0', '~'));
  return pointer.split('/').slice(1).map(nameOf).join(' › ');
}

export function ErrorDetail({ error: { message, pointer = '' } }: { error: ApiError }) {
  const place = `at '${pointer}': `;
  if (!message.startsWith(place)) return <p className="sentence" lang="en"><Message text={message} /></p>;
  return <p lang="en"><b><bdi>{fieldPath(pointer)}</bdi>:</b> <Message text={message.slice(place.length)} /></p>;
}

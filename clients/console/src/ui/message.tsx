// The node's own sentences. They may quote users' text, so only the backticks around commands are markup.

export function Message({ text }: { text: string }) {
  return <>{text.split(/`([^`]+)`/).map((part, index) => (index % 2 === 0 ? part : <code key={index}>{part}</code>))}</>;
}

/** Turns the JSON pointer `/lines/0/item` into `lines[0] › item`. A number stays as it is, because it may be the name of a field. */
function fieldPath(pointer: string): string {
  return pointer.slice(1).replace(/\/(\d+)(?=\/|$)/g, '[$1]').replaceAll('/', ' › ').replaceAll('~1', '/').replaceAll('~0', '~');
}

/** An error's message may begin with its code and with the pointer to the wrong value. */
export function ErrorDetail({ message, translation }: { message: string; translation?: string }) {
  const [start = '', pointer] = /^(?:[a-z]+(?:_[a-z]+)+: )?(?:at '([^']*)': )?/.exec(message) ?? [];
  return (
    <p className={pointer ? undefined : 'sentence'} lang={translation ? undefined : 'en'}>
      {pointer && <b><bdi>{fieldPath(pointer)}</bdi>: </b>}
      <Message text={translation ?? message.slice(start.length)} />
    </p>
  );
}

// The effects of a dry run.
import { Message, Notice, Stack, lookup } from '../../kit';

/** A statement of the node. The code selects a translation, and `text` is the English sentence. */
export interface Fact<Params> {
  code: string;
  params?: Params;
  text: string;
}

export interface DryRun<Params> {
  etag?: string;
  effects: (Fact<Params> & { warning: boolean })[];
}

export type Wordings<Params> = Record<string, (params: Params) => string>;

export function wordingOf<Params>(wordings: Wordings<Params>, fact: Fact<Params>): string {
  return lookup(wordings, fact.code)?.(fact.params ?? ({} as Params)) ?? fact.text;
}

export function Effects<Params>({ of, wordings }: { of: DryRun<Params>; wordings: Wordings<Params> }) {
  return (
    <Stack>
      {of.effects.map((effect, index) => {
        const text = <Message text={wordingOf(wordings, effect)} />;
        return effect.warning ? <Notice key={index} tone="warning">{text}</Notice> : <p key={index}>{text}</p>;
      })}
    </Stack>
  );
}

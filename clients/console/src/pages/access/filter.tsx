// The filter of the tokens and of the audit trail. It runs in the browser, because it matches the words on the screen.
import { useState } from 'react';
import { Button, Form, TextField, setQuery, useRoute, withoutSecrets } from '../../kit';
import { useTexts } from './texts';

export function useFilter() {
  const search = useRoute().query.search ?? '';
  const matches = (texts: (string | undefined)[]) => texts.some((text) => text?.toLowerCase().includes(search.toLowerCase()));
  return { search, matches };
}

export function Filter({ hint }: { hint: string }) {
  const t = useTexts();
  const [text, setText] = useState(useFilter().search);
  return (
    <Form onSubmit={() => setQuery({ search: withoutSecrets(text.trim()), after: undefined })}>
      <TextField label={t.filter} placeholder={hint} value={text} onChange={setText} />
      <Button submit>{t.apply}</Button>
    </Form>
  );
}

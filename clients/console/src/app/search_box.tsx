// The search field in the top bar. The slash key focuses it.
import { type KeyboardEvent, useEffect, useRef, useState } from 'react';
import { useMayTrace } from '../api/identity';
import { refreshAll } from '../api/polling';
import { withoutSecrets } from '../base/format';
import { href, navigate } from '../base/router';
import { Icon } from '../ui/icon';
import type { PageName } from './pages';
import { useTexts } from './texts';

function useSlashKey() {
  const input = useRef<HTMLInputElement>(null);
  useEffect(() => {
    const focus = (event: globalThis.KeyboardEvent) => {
      const typing = (event.target as Element).closest('input, textarea, select, dialog');
      if (event.key !== '/' || event.ctrlKey || event.metaKey || typing) return;
      event.preventDefault();
      input.current?.focus();
    };
    document.addEventListener('keydown', focus);
    return () => document.removeEventListener('keydown', focus);
  }, []);
  return input;
}

export function SearchBox({ pageNames }: { pageNames: PageName[] }) {
  const t = useTexts();
  const input = useSlashKey();
  const [text, setText] = useState('');
  const [focused, setFocused] = useState(false);
  const [active, setActive] = useState(0);
  const wanted = withoutSecrets(text.trim());
  const trace = { icon: 'integration' as const, verb: t.trace, subject: wanted, address: href(['integration', 'trace', wanted]) };
  const options = [
    { icon: 'records' as const, verb: t.findRecords, subject: wanted, address: href(['search'], { q: wanted }) },
    ...(useMayTrace() ? [trace] : []),
    ...pageNames
      .filter((name) => t.pages[name].toLowerCase().includes(wanted.toLowerCase()))
      .map((name) => ({ icon: name, verb: t.goTo, subject: t.pages[name], address: href([name]) })),
  ];
  const open = focused && wanted !== '';
  const choose = (address?: string) => {
    if (address === location.hash) refreshAll();
    else if (address !== undefined) navigate(address);
    setText('');
    setActive(0);
    document.querySelector('main')?.focus();
  };
  const onKeyDown = (event: KeyboardEvent) => {
    // While Chinese text is being composed, these keys belong to the input method.
    if (event.nativeEvent.isComposing) return;
    if (event.key === 'Escape') choose();
    else if (event.key === 'Enter' && open) choose(options[active]?.address);
    else if (event.key === 'ArrowDown') setActive((active + 1) % options.length);
    else if (event.key === 'ArrowUp') setActive((active + options.length - 1) % options.length);
    else return;
    event.preventDefault();
  };
  return (
    <div className="search" role="search">
      <Icon name="search" />
      <input
        ref={input}
        role="combobox"
        aria-label={t.search}
        aria-expanded={open}
        aria-controls="search-options"
        aria-activedescendant={open ? `search-${active}` : undefined}
        aria-keyshortcuts="/"
        autoComplete="off"
        spellCheck={false}
        placeholder={t.searchHint}
        value={text}
        onChange={(event) => {
          setText(event.target.value);
          setActive(0);
        }}
        onFocus={() => setFocused(true)}
        onBlur={() => setFocused(false)}
        onKeyDown={onKeyDown}
      />
      <kbd aria-hidden="true">/</kbd>
      <ul id="search-options" role="listbox" aria-label={t.search} hidden={!open} onMouseDown={(event) => event.preventDefault()}>
        {open && options.map((option, index) => (
          <li key={index} id={`search-${index}`} role="option" aria-selected={index === active} onClick={() => choose(option.address)}>
            <Icon name={option.icon} />
            <span>{option.verb} <strong>{option.subject}</strong></span>
          </li>
        ))}
      </ul>
    </div>
  );
}

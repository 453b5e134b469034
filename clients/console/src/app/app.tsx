// Shows the sign-in form until the node accepts the caller, and then the frame. If the token ends later, the frame keeps its drafts.
import { useEffect, useRef } from 'react';
import { get, rejections, request, token } from '../api/client';
import { type Identity, IdentityContext } from '../api/identity';
import { useLoad } from '../api/polling';
import { useStore } from '../base/store';
import { useLanguage } from '../base/texts';
import { setCatalog } from '../pages/integration/causes';
import { Failure, Loading } from '../ui/states';
import { Frame } from './frame';
import { Gate, SignIn, SignInAgain } from './sign_in';

const loadCauses = async (signal: AbortSignal) => setCatalog((await request('GET', 'console/causes-zh.txt', { signal })).text);

export function App() {
  const language = useLanguage();
  const secret = useStore(token);
  const identity = useLoad(secret, (signal) => get<Identity>('v1/identity', { signal }), { every: 30_000 });
  useLoad(language === 'zh' ? language : null, loadCauses, { every: 0 });
  useEffect(() => rejections.subscribe(identity.refresh), [identity.refresh]);
  useEffect(() => {
    document.documentElement.lang = language === 'zh' ? 'zh-CN' : 'en';
  }, [language]);

  const rejected = identity.error?.status === 401;
  const current = rejected ? undefined : identity.data;
  const last = useRef(current);
  // Another person starts afresh. An API token may have any name, because it can replace an expired one.
  const people = useRef(0);
  if (current?.single_sign_on && last.current?.single_sign_on && current.name !== last.current.name) people.current += 1;
  if (current || secret === '') last.current = current;

  if (last.current) {
    return (
      <IdentityContext.Provider value={last.current}>
        <Frame key={people.current} />
        {!current && <SignInAgain error={identity.error} />}
      </IdentityContext.Provider>
    );
  }
  if (rejected) return <SignIn rejected={secret !== ''} />;
  return <Gate>{identity.error ? <Failure error={identity.error} retry={identity.refresh} /> : <Loading />}</Gate>;
}

// Shows the sign-in form until the node accepts the caller, and then the frame. If the token ends later, the frame keeps its drafts for the
// same caller.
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

/** What is on the screen may stay only for a caller with the same name and the same rights. */
function callerOf({ name, single_sign_on: isPerson, role, collections, read, write, operate, audit }: Identity): string {
  return JSON.stringify([name, isPerson, role, collections, read, write, operate, audit]);
}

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
  if (current || secret === '') last.current = current;

  if (last.current) {
    return (
      <IdentityContext.Provider value={last.current}>
        <Frame key={callerOf(last.current)} />
        {!current && <SignInAgain error={identity.error} />}
      </IdentityContext.Provider>
    );
  }
  if (rejected) return <SignIn rejected={secret !== ''} />;
  return <Gate>{identity.error ? <Failure error={identity.error} retry={identity.refresh} /> : <Loading />}</Gate>;
}

// Tokens and the audit trail. A list that the caller may not read is not requested, because each denial is audited.
import { Card, Empty, Notice, Page, Tabs, href, useDenial, useIdentity, useRoute } from '../../kit';
import { PageFindings } from '../overview/findings';
import { Audit } from './audit';
import { useTexts } from './texts';
import { Tokens, grantsText } from './tokens';

export default function AccessPage() {
  const t = useTexts();
  const identity = useIdentity();
  const denials = { tokens: useDenial('admin'), audit: useDenial(identity.audit ? 'reader' : 'operator') };
  const [wanted = denials.tokens ? 'audit' : 'tokens'] = useRoute().parts;
  const tab = wanted === 'audit' ? 'audit' : 'tokens';
  const caller = t.caller(identity.name, identity.role, grantsText(identity, t.readOnly) ?? t.allCollections);
  const tabs = (['tokens', 'audit'] as const).map((name) => ({ label: t[name], href: href(['access', name]), current: name === tab }));
  const content = tab === 'audit' ? <Audit /> : <Tokens />;
  return (
    <Page title={t.title} subtitle={identity.auth_enabled && caller}>
      {!identity.auth_enabled && <Notice tone="warning" title={t.open}>{t.openDetail}</Notice>}
      <PageFindings page="access" />
      <Tabs label={t.title} items={tabs} />
      {denials[tab] ? <Card><Empty title={t.forbidden}>{denials[tab]} {t.forbiddenAdvice}</Empty></Card> : content}
    </Page>
  );
}

// Runs npm's oidc-provider on loopback. By default, it sends names and groups only from its userinfo endpoint.
import { generateKeyPairSync, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import https from 'node:https';
import { dirname } from 'node:path';
import { require } from './browser.mjs';
import { lab, settings } from './harness.mjs';

/** Replaces the package's own pages, which load fonts from the internet. */
async function interact(provider, request, response) {
  const accountId = new URL(request.url, provider.issuer).searchParams.get('account');
  if (!accountId) return response.setHeader('Content-Type', 'text/html').end('<form><input name="account" aria-label="Account"></form>');
  const grant = new provider.Grant({ accountId, clientId: 'mainstay' });
  grant.addOIDCScope('openid profile');
  return provider.interactionFinished(request, response, { login: { accountId }, consent: { grantId: await grant.save() } });
}

/** Calls `work` with the issuer while the nodes use the provider. `accounts` has the claims of each account name. */
export async function withProvider(accounts, work) {
  const { Provider } = require('oidc-provider');
  const [cert, key] = ['pem', 'key'].map((kind) => readFileSync(`${dirname(settings.ca)}/node-1.${kind}`));
  const server = https.createServer({ cert, key }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const secret = randomUUID();
  const provider = new Provider(`https://127.0.0.1:${server.address().port}`, {
    clients: [{ client_id: 'mainstay', client_secret: secret, redirect_uris: Object.values(lab.origins).map((origin) => `${origin}/`) }],
    claims: { profile: ['name', 'preferred_username', 'groups'] },
    cookies: { keys: [randomUUID()] },
    features: { devInteractions: { enabled: false } },
    findAccount: (_, sub) => ({ accountId: sub, claims: () => ({ sub, preferred_username: sub, ...accounts[sub] }) }),
    jwks: { keys: [generateKeyPairSync('rsa', { modulusLength: 2048 }).privateKey.export({ format: 'jwk' })] },
    renderError: (context, error) => Object.assign(context, { body: error }),
    ttl: { AccessToken: 600, Grant: 600, IdToken: 600, Interaction: 600, Session: 600 },
  });
  const serve = provider.callback();
  server.on('request', (...pair) => (pair[0].url.startsWith('/interaction/') ? interact(provider, ...pair) : serve(...pair)));
  await lab.call('configure_sign_in', provider.issuer, secret);
  try {
    await work(provider.issuer);
  } finally {
    await lab.call('remove_sign_in');
    server.close().closeAllConnections();
  }
}

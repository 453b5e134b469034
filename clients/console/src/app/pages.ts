// The pages in the menu, in their order. A page's name is the first segment of its address.
import { type Identity, hasRole, mayGet, mayRead, useIdentity } from '../api/identity';
import { lookup } from '../base/texts';
import Access from '../pages/access';
import Backups from '../pages/backups';
import Integration from '../pages/integration';
import Nodes from '../pages/nodes';
import Orders from '../pages/orders';
import Overview from '../pages/overview';
import Recall from '../pages/recall';
import Records from '../pages/records';
import { useCollections } from '../pages/records/api';
import Services from '../pages/services';
import Sites from '../pages/sites';
import Stock from '../pages/stock';
import Upgrades from '../pages/upgrades';

export const pages = {
  overview: Overview,
  orders: Orders,
  stock: Stock,
  recall: Recall,
  integration: Integration,
  records: Records,
  nodes: Nodes,
  sites: Sites,
  backups: Backups,
  upgrades: Upgrades,
  services: Services,
  access: Access,
};

export type PageName = keyof typeof pages;

/** Each of these pages has nothing to show unless the caller may use one of its routes. */
const routes = {
  orders: ['/v1/orders'],
  integration: ['/v1/flows', '/v1/letter-groups'],
  backups: ['/v1/backups', '/v1/drills'],
  upgrades: ['/v1/upgrade/progress'],
  services: ['/v1/services'],
};

export const isRefused = (identity: Identity, page: string) => lookup(routes, page)?.every((route) => !mayGet(identity, route)) ?? false;

/** Every token may list the nodes, but the cluster's pages are for those who operate it or can see all of its health. */
export function watchesCluster(identity: Identity): boolean {
  return hasRole(identity, 'operator') || ['/v1/flows', '/v1/recovery', '/v1/sla'].every((route) => mayGet(identity, route));
}

/** Returns the pages that the caller can use, and the one to start on as soon as it is known. */
export function useMenu(): { names: PageName[]; home?: PageName } {
  const identity = useIdentity();
  const cluster = watchesCluster(identity);
  const standardStock = mayGet(identity, '/v1/stock');
  const { data: collections, error } = useCollections(!standardStock);
  const usable = {
    overview: cluster,
    nodes: cluster,
    sites: cluster,
    stock: standardStock || (collections ?? []).some(({ declaration }) => declaration.ledger),
    recall: standardStock || mayRead(identity, 'shipments'),
    access: mayGet(identity, '/v1/audit'),
  };
  const names = (Object.keys(pages) as PageName[]).filter((name) => lookup(usable, name) ?? !isRefused(identity, name));
  return { names, home: standardStock || collections || error ? names[0] : undefined };
}

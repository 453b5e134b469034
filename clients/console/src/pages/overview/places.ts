// Where in the console a finding can be examined.
import type { Finding } from '../../api/cluster';

type PlacePage = 'integration' | 'records' | 'nodes' | 'sites' | 'backups' | 'upgrades' | 'services' | 'access';
export type Place = [page: PlacePage, ...parts: string[]];

export function placeOf({ code, params }: Finding): Place {
  if (code === 'dead-letters' || code === 'declaration-missing') return ['integration', 'letters'];
  if (code === 'doubtful-documents' || code === 'adapter-renamed') return ['integration', 'adapters', String(params.adapter)];
  if (/^(region|zone)-|^single-zone$/.test(code)) return ['sites'];
  if (params.adapter !== undefined) return ['integration'];
  if (/^(backup|drill)-/.test(code)) return ['backups'];
  if (/^(upgrade|version)-/.test(code)) return ['upgrades'];
  if (code.startsWith('token-')) return ['access', 'tokens'];
  if (params.service !== undefined) return ['services'];
  if (params.collection !== undefined) return ['records', String(params.collection)];
  return typeof params.node === 'number' ? ['nodes', String(params.node)] : ['nodes'];
}

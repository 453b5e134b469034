// Who the caller is, and what the caller may do.
import { createContext, useContext } from 'react';

export const roles = ['reader', 'writer', 'operator', 'admin'] as const;
export type Role = typeof roles[number];

export interface Identity {
  name: string;
  role: Role;
  /** Null means all collections. A name that ends with an asterisk is a prefix. */
  collections: string[] | null;
  /** Further collections, which are only readable. A node of an earlier release omits this field and the next two. */
  read?: string[];
  audit?: boolean;
  /** Those of `read` for which a person has the lower roles writer and operator. */
  write?: string[];
  operate?: string[];
  single_sign_on?: boolean;
  expires: string | null;
  auth_enabled: boolean;
  node: number;
  release: string;
  permissions: Record<string, { allowed: boolean; collection?: string }>;
}

export const IdentityContext = createContext<Identity | undefined>(undefined);

export function useIdentity(): Identity {
  const identity = useContext(IdentityContext);
  if (!identity) throw new Error('Nobody is signed in.');
  return identity;
}

export const hasRole = (identity: Identity, role: Role) => roles.indexOf(identity.role) >= roles.indexOf(role);

/** The role alone decides about the system's collections, whose names start with an underscore. */
export function mayAccess(grants: string[] | null, collection: string): boolean {
  if (collection.startsWith('_')) return true;
  return grants?.some((grant) => (grant.endsWith('*') ? collection.startsWith(grant.slice(0, -1)) : grant === collection)) ?? true;
}

/** Returns the collections for which the caller has at least this role. */
export function grantsFor({ collections, write = [], operate = [] }: Identity, role: Role): string[] | null {
  return collections && [...collections, ...(role === 'admin' ? [] : operate), ...(role === 'admin' || role === 'operator' ? [] : write)];
}

export const mayRead = ({ collections, read = [] }: Identity, name: string) => mayAccess(collections, name) || mayAccess(read, name);

/** `pattern` is a path as in the API's description, such as `/v1/trace/{key}/summary`. */
export const mayGet = (identity: Identity, pattern: string) => identity.permissions[`GET ${pattern}`]?.allowed ?? true;

export const useMayTrace = () => mayGet(useIdentity(), '/v1/trace/{key}/summary');

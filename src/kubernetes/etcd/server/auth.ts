// Responds like an etcd with auth disabled. Users and roles cannot be created: the API server does authorization.

import type { HeaderResponse } from '../api/types.ts';
import { type ErrorName, etcdError } from '../errors.ts';
import type { Backend } from './backend.ts';

type AuthCall = (backend: Backend, request: { name?: string }) => Promise<HeaderResponse>;

const refused =
  (name: ErrorName): AuthCall =>
  async () => {
    throw etcdError(name);
  };

/** Validates the name, then fails as unsupported. */
const refusedAdd =
  (emptyNameError: ErrorName): AuthCall =>
  async (_, { name }) => {
    throw etcdError(name ? 'usersNotSupported' : emptyNameError);
  };

const emptyResponse: AuthCall = async (backend) => ({ header: backend.header() });

export const authCalls: Record<string, AuthCall> = {
  '/v3/auth/enable': refused('rootUserNotExist'),
  '/v3/auth/disable': emptyResponse,
  '/v3/auth/authenticate': refused('authNotEnabled'),
  '/v3/auth/user/add': refusedAdd('userEmpty'),
  '/v3/auth/user/get': refused('userNotFound'),
  '/v3/auth/user/list': emptyResponse,
  '/v3/auth/user/delete': refused('userNotFound'),
  '/v3/auth/user/changepw': refused('userNotFound'),
  '/v3/auth/user/grant': refused('userNotFound'),
  '/v3/auth/user/revoke': refused('userNotFound'),
  '/v3/auth/role/add': refusedAdd('roleEmpty'),
  '/v3/auth/role/get': refused('roleNotFound'),
  '/v3/auth/role/list': emptyResponse,
  '/v3/auth/role/delete': refused('roleNotFound'),
  '/v3/auth/role/grant': refused('roleNotFound'),
  '/v3/auth/role/revoke': refused('roleNotFound'),
};

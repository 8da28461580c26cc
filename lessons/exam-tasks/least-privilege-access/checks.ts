import { criterion, read, rolledOut } from '../../_helpers/criteria.ts';
import {
  accountUser,
  allow,
  clusterNamesBeginWith,
  grantsAtLeast,
  grantsAtMost,
  grantsToNoOther,
  haveTokens,
  readBindings,
} from '../../_helpers/rbac.ts';

type Values = Record<string, string>;

const local = (values: Values) =>
  allow(['get', `${values['local.verb']}`], values['local.resource'], values['local.group']);
const global = (values: Values) => allow(['list', 'watch'], values['global.resource'], values['global.group']);

export const checks = {
  identity: criterion(async (look, { app }) => {
    await read(look, 'ServiceAccount', app);
    await haveTokens(look, await rolledOut(look, app));
  }),
  namespaced: criterion(async (look, { ns = '', app, ...values }) => {
    const bindings = await readBindings(look);
    const account = accountUser(ns, app);
    const required = { namespace: ns, rules: local(values) };
    grantsAtMost(bindings, account, required, { rules: global(values) });
    grantsAtLeast(bindings, account, required);
    const roleBindings = bindings.filter(({ namespace }) => namespace);
    grantsToNoOther(roleBindings, ns, account);
    clusterNamesBeginWith(roleBindings, account, ns);
  }),
  'cluster-wide': criterion(async (look, { ns = '', app, ...values }) => {
    const bindings = (await readBindings(look)).filter(({ namespace }) => !namespace);
    const account = accountUser(ns, app);
    const required = { rules: global(values) };
    // Granting the local rules cluster-wide is allowed here, because it already fails the criterion `namespaced`.
    grantsAtMost(bindings, account, required, { rules: local(values) });
    grantsAtLeast(bindings, account, required);
    grantsToNoOther(bindings, ns, account);
    clusterNamesBeginWith(bindings, account, ns);
  }),
};

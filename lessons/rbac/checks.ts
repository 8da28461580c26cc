import type { ResourceAttributes, SubjectAccessReview } from '../../src/kubernetes/api/generated/types.ts';
import type { Check, Look } from '../../src/lessons/check.ts';
import { criterion } from '../_helpers/criteria.ts';
import { allow, grantsAtLeast, grantsAtMost, readBindings } from '../_helpers/rbac.ts';

const deployer = {
  user: 'system:serviceaccount:qa:deployer',
  groups: ['system:serviceaccounts', 'system:serviceaccounts:qa', 'system:authenticated'],
};

/** Uses a SubjectAccessReview, which the API server does not store. */
async function isAllowed({ cluster }: Look, resourceAttributes: ResourceAttributes): Promise<boolean> {
  const apiVersion = 'authorization.k8s.io/v1';
  const response = await cluster.fetch(`/apis/${apiVersion}/subjectaccessreviews`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ apiVersion, kind: 'SubjectAccessReview', spec: { ...deployer, resourceAttributes } }),
  });
  if (!response.ok) throw new Error(`the API server returned ${response.status} for a SubjectAccessReview`);
  return ((await response.json()) as SubjectAccessReview).status?.allowed === true;
}

const formatRequest = ({ verb, resource, name, namespace }: ResourceAttributes) =>
  `${verb} ${resource}${name ? `/${name}` : ''}${namespace ? ` in ${namespace}` : ''}`;

const permissions =
  ({ required, excessive }: Record<'required' | 'excessive', ResourceAttributes[]>): Check =>
  async (look) => {
    for (const request of required)
      if (!(await isAllowed(look, request))) return `deployer cannot ${formatRequest(request)}.`;
    for (const request of excessive)
      if (await isAllowed(look, request))
        return `deployer can also ${formatRequest(request)}. Narrow the rule, or delete the binding that grants this.`;
    return true;
  };

const list = (resource: string, namespace = '') => ({ verb: 'list', resource, namespace });
const deployments = (verb: string, name = '') => ({
  verb,
  group: 'apps',
  resource: 'deployments',
  namespace: 'qa',
  name,
});

export const checks: Record<string, Check> = {
  'read-pods': permissions({
    required: [list('pods', 'qa')],
    excessive: [list('pods', 'default'), list('secrets', 'qa'), { verb: 'delete', resource: 'pods', namespace: 'qa' }],
  }),
  'view-namespace': permissions({
    required: [list('pods', 'preview'), list('services', 'preview')],
    excessive: [list('pods', 'default'), list('secrets', 'preview')],
  }),
  'list-nodes': permissions({
    required: [list('nodes')],
    excessive: [{ verb: 'delete', resource: 'nodes' }, list('pods', 'default')],
  }),
  'least-privilege': permissions({
    required: [deployments('get', 'wiki'), deployments('patch', 'wiki')],
    excessive: [
      ...['create', 'update', 'patch'].map((verb) => deployments(verb)),
      deployments('delete', 'wiki'),
      list('secrets', 'qa'),
    ],
  }),

  'own-role': criterion(async (look) => {
    const bindings = await readBindings(look);
    const member = { name: 'A member of the group support', groups: ['support'] };
    const required = [...allow(['get', 'list'], 'pods'), ...allow(['get'], 'pods/log')];
    grantsAtLeast(bindings, member, { namespace: 'qa', rules: required });
    const reads = ['pods', 'pods/log'].flatMap((resource) => allow(['get', 'list', 'watch'], resource));
    grantsAtMost(bindings, member, { namespace: 'qa', rules: reads });
  }),
};

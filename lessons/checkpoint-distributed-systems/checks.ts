import type { TraceEvent } from '../../src/base/trace/event.ts';
import { intentOf, isElected } from '../../src/base/trace/intents.ts';
import type { CustomResourceDefinition, Lease, ObjectMeta } from '../../src/kubernetes/api/generated/types.ts';
import type { Check, Look } from '../../src/lessons/check.ts';
import { goal } from '../_helpers/checkpoint.ts';
import { validates } from '../_helpers/crd.ts';
import { must, read, same } from '../_helpers/criteria.ts';
import { has } from '../_helpers/queries.ts';
import { accountUser, allow, grantsExactly, readBindings } from '../_helpers/rbac.ts';

interface Book {
  metadata: ObjectMeta;
  spec?: { title?: string; stock?: number; price?: number };
  status?: { indexed?: boolean };
}

const namespace = 'bookshop-index';
const group = 'bookshop.example';
const books = `/apis/${group}/v1/namespaces/${namespace}/books`;
const indexer = accountUser(namespace, 'indexer');

/** A disconnected leader keeps working for its renewal interval of 2 s, and then its renew deadline of 20 s. */
const maxDisconnectedSeconds = 2 + 20;

const valid = { title: 'Emma', stock: 3, price: 900 };
const validSpecs = [valid, { title: 'V', stock: 0 }, { ...valid, price: 1 }, { title: '1984', stock: 1e6, price: 1e6 }];
const invalidSpecs = {
  'no spec': undefined,
  'no title': { stock: 3 },
  'no stock': { title: 'Emma' },
  'a number as its title': { ...valid, title: 7 },
  'a stock of -1': { ...valid, stock: -1 },
  'a stock of 1.5': { ...valid, stock: 1.5 },
  'text as its stock': { ...valid, stock: 'many' },
  'a price of 0': { ...valid, price: 0 },
  'a price of 9.99': { ...valid, price: 9.99 },
  'text as its price': { ...valid, price: 'low' },
};

/** The names of the spec's fields in an entry of managedFields. The key "." stands for the spec itself. */
function specFieldsIn(fieldsV1: unknown): string[] {
  const keys = Object.keys((fieldsV1 as { 'f:spec'?: object } | undefined)?.['f:spec'] ?? {});
  return keys.filter((key) => key !== '.').map((key) => key.slice('f:'.length));
}

async function mobyDick(look: Look): Promise<Book> {
  const book = await look.get<Book>(`${books}/moby-dick`);
  must(book, `There is no Book named moby-dick in the namespace ${namespace}.`);
  same('The title', book.spec?.title, 'Moby-Dick');
  return book;
}

/** Whether an etcd member was out at the time of a write, and an election had followed its fault. */
function followsFailover({ trace, began }: Look, members: string[], write: TraceEvent): boolean {
  const before = (gate: 'process' | 'raft', afterSeq: number) =>
    trace.events({ gates: [gate], afterSeq }).filter(({ seq }) => seq < write.seq);
  const changes = before('process', began);
  const isFault = (event: TraceEvent) => intentOf(event, 'killed') ?? intentOf(event, 'cut');
  const isRepair = (event: TraceEvent) =>
    intentOf(event, 'running') ?? intentOf(event, 'healed') ?? intentOf(event, 'reconnected');
  return members.some((member) => {
    const last = changes.findLast((event) => event.component === member && (isFault(event) ?? isRepair(event)));
    return last && isFault(last) && before('raft', last.seq).some(isElected);
  });
}

export const checks: Record<string, Check> = {
  definition: goal(async (look) => {
    const crd = await look.get<CustomResourceDefinition>(
      `/apis/apiextensions.k8s.io/v1/customresourcedefinitions/books.${group}`,
    );
    must(crd && has(crd, 'Established'), `The API server has no resource books in the group ${group}.`);
    same('The kind', crd.spec.names.kind, 'Book');
    must(crd.spec.scope === 'Namespaced', 'Books are cluster-scoped.');
    const version = crd.spec.versions.find(({ name, served }) => name === 'v1' && served);
    must(version, 'Books are not served in the version v1.');
    await validates(
      look,
      { apiVersion: `${group}/v1`, kind: 'Book', plural: 'books', namespace },
      validSpecs,
      invalidSpecs,
    );
    const status = version.schema?.openAPIV3Schema?.properties?.status;
    same('The type of status.indexed', status?.properties?.indexed?.type, 'boolean');
    must(!status?.required?.length, `status.${status?.required?.[0]} is mandatory.`);
    must(version.subresources?.status, 'The status is written together with the rest of a Book.');
  }),

  book: goal(async (look) => {
    const stock = (await mobyDick(look)).spec?.stock;
    // The next task changes the stock to 7, perhaps before this check has run.
    if (stock !== 7) same('The stock', stock, 10);
  }),

  writers: goal(async (look) => {
    const { metadata, spec } = await mobyDick(look);
    const owners = (metadata.managedFields ?? []).map(({ manager, operation, fieldsV1 }) => ({
      manager,
      operation,
      fields: specFieldsIn(fieldsV1),
    }));
    same('The stock', spec?.stock, 7);
    same('The price', spec?.price, 1200);
    for (const [name, wanted] of Object.entries({ warehouse: 'stock and title', pricing: 'price' })) {
      const own = owners.filter(({ manager }) => manager === name);
      const found = own
        .flatMap(({ fields }) => fields)
        .sort()
        .join(' and ');
      must(found === wanted, `${name} owns ${found ? `the ${found}` : 'no field'}.`);
      const unchecked = own.find(({ operation, fields }) => operation !== 'Apply' && fields.length > 0);
      must(!unchecked, `${name} set the ${unchecked?.fields[0]} with a write that is not checked for conflicts.`);
    }
  }),

  lease: goal(async (look) => {
    const lease = await look.get<Lease>(`/apis/coordination.k8s.io/v1/namespaces/${namespace}/leases/indexer`);
    must(lease, `There is no Lease named indexer in the namespace ${namespace}.`);
    const { holderIdentity, leaseDurationSeconds: seconds } = lease.spec ?? {};
    must(!holderIdentity, `The Lease is held by ${holderIdentity}.`);
    must(seconds, 'The Lease has no duration.');
    must(
      seconds > maxDisconnectedSeconds,
      `The Lease expires after ${seconds} s, when a disconnected leader may still be working.`,
    );
    must(seconds <= 30, `The Lease lasts ${seconds} s.`);
  }),

  permissions: goal(async (look) => {
    await read(look, 'ServiceAccount', 'indexer');
    const rules = [
      {
        apiGroups: ['coordination.k8s.io'],
        resources: ['leases'],
        resourceNames: ['indexer'],
        verbs: ['get', 'update'],
      },
      ...allow(['get', 'list', 'watch'], 'books', group),
      ...allow(['get', 'patch'], 'books/status', group),
    ];
    grantsExactly(await readBindings(look), indexer, { namespace, rules });
  }, namespace),

  failover: goal(async (look) => {
    const { cluster, trace, began } = look;
    const members = cluster.processes().filter(({ role }) => role === 'etcd');
    const names = members.map(({ name }) => name);
    must((await mobyDick(look)).status?.indexed, 'The status of moby-dick does not say that it is indexed.');
    const write = trace
      .events({ gates: ['committed'], subject: { kind: 'Book', namespace, name: 'moby-dick' }, afterSeq: began })
      .findLast((event) => intentOf(event, 'write')?.subresource === 'status');
    must(write, 'The timeline has no write to the status of moby-dick.');
    const user = write.detail.user;
    must(user === indexer.name, `The status was written by ${user}.`);
    must(followsFailover(look, names, write), 'The status was written while no former leader of etcd was out.');
    for (const { name, state } of members) {
      must(state === 'running', `${name} is not running.`);
      must(!cluster.faults.cuts.some(({ a, b }) => a === name || b === name), `${name} is disconnected.`);
    }
  }),
};

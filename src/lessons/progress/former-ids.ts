// The IDs that bundled lessons were first released with. They remain valid in URLs and `after:` lists, and they remain
// the keys of stored progress and progress files.

const currentIds = new Map(
  Object.entries({
    '01-from-yaml-to-process': 'first-deployment',
    '02-who-belongs-to-whom': 'labels-and-selectors',
    '03-a-new-version': 'rolling-updates',
    '04-a-place-to-run': 'scheduling',
    '05-a-node-goes-dark': 'node-failure',
    '06-the-majority': 'etcd-and-raft',
    '07-the-control-loop': 'reconciliation',
    '08-work-that-ends': 'jobs-and-cronjobs',
    '09-under-one-roof': 'multi-container-pods',
    '10-by-hand': 'container-internals',
    '11-an-address-that-stays': 'services-and-dns',
    '12-three-stations': 'pod-networking',
    '13-told-from-outside': 'configmaps-and-secrets',
    '14-it-survives': 'persistent-volumes',
    '15-names-that-stay': 'statefulsets',
    '16-the-last-seat': 'requests-and-limits',
    '17-are-you-well': 'probes',
    '18-two-hands': 'optimistic-concurrency',
    '19-what-you-missed': 'watches',
    '20-only-one-works': 'leader-election',
    '21-how-old-is-the-answer': 'read-consistency',
    '22-many-hands': 'race-conditions',
    '23-a-gate-and-a-fence': 'ingress-and-network-policies',
    '24-a-word-of-your-own': 'custom-resources',
    '31-nobody-at-the-counter': 'connection-refused',
    '32-empty-benches': 'pods-stay-pending',
    '33-the-cook-will-not-begin': 'container-does-not-start',
    '34-one-of-three': 'missing-replicas',
    '35-no-shelf': 'pvc-stays-pending',
    '36-silence': 'pending-without-events',
    '37-the-doorman': 'pod-creation-fails',
    '38-it-will-not-go': 'deletion-hangs',
    '39-the-node-that-cannot-rest': 'drain-hangs',
    '40-the-night-watch': 'on-call',
  }),
);

const formerIds = new Map([...currentIds].map(([former, current]) => [current, former]));

export const currentId = (id: string): string => currentIds.get(id) ?? id;

export const storageId = (id: string): string => formerIds.get(id) ?? id;

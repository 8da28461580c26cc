import { describe, expect, test } from 'vitest';
import { newFixture, node, pod } from '../testing/fixture.ts';
import { defaultConfiguration } from './configuration.ts';
import { readSchedulerConfiguration } from './read.ts';

const head = 'apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\n';
const read = (text: string) => readSchedulerConfiguration(head + text);
/** Parses a configuration with a single profile. */
const profile = (text: string) => read(`profiles:\n- ${text}`);
const args = (plugin: string, text: string) => profile(`pluginConfig: [{name: ${plugin}, args: ${text}}]`);

describe('a KubeSchedulerConfiguration', () => {
  test('has the defaults when empty', () => {
    expect(read('')).toEqual(defaultConfiguration);
  });

  test('supports several profiles, including one without scoring', () => {
    const { profiles, initialBackoff } = read(`
podInitialBackoffSeconds: 3
percentageOfNodesToScore: 30
profiles:
- schedulerName: default-scheduler
  percentageOfNodesToScore: 50
- schedulerName: no-scoring-scheduler
  plugins:
    preScore: {disabled: [{name: '*'}]}
    score: {disabled: [{name: '*'}]}
`);
    expect(initialBackoff).toBe(3000);
    expect(profiles.map((each) => [each.schedulerName, each.percentageOfNodesToScore])).toEqual([
      ['default-scheduler', 50],
      ['no-scoring-scheduler', 30],
    ]);
    expect(profiles[1]?.plugins.points).toMatchObject({ preScore: [], score: [], bind: ['DefaultBinder'] });
    expect(profiles[1]?.plugins.points.filter).toEqual(profiles[0]?.plugins.points.filter);
  });

  test('disables, weights and reorders plugins as upstream does', () => {
    const [{ plugins }] = profile(`plugins:
    multiPoint:
      enabled: [{name: ImageLocality, weight: 7}]
      disabled: [{name: NodeResourcesBalancedAllocation}, {name: VolumeZone}]
    score:
      disabled: [{name: TaintToleration}]
      enabled: [{name: NodeAffinity, weight: 9}, {name: TaintToleration, weight: 4}]
`).profiles as unknown as [{ plugins: (typeof defaultConfiguration.profiles)[0]['plugins'] }];
    expect(plugins.points.score).toEqual([
      'NodeAffinity',
      'NodeResourcesFit',
      'PodTopologySpread',
      'InterPodAffinity',
      'DynamicResources',
      'ImageLocality',
      'TaintToleration',
    ]);
    expect(plugins.weights).toMatchObject({
      ImageLocality: 7,
      NodeAffinity: 9,
      TaintToleration: 4,
      InterPodAffinity: 2,
    });
    expect(plugins.points.filter).not.toContain('VolumeZone');
    expect(plugins.points.filter).toContain('TaintToleration');
  });

  test.each([
    ['profiles: [{schedulerName: a, colour: red}]', 'strict decoding error: unknown field "profiles[0].colour"'],
    [
      'parallelism: lots',
      'json: cannot unmarshal string into Go struct field KubeSchedulerConfiguration.parallelism of type int32',
    ],
    ['percentageOfNodesToScore: 101', 'percentageOfNodesToScore: Invalid value: 101: not in valid range [0-100]'],
    [
      'podMaxBackoffSeconds: 1\npodInitialBackoffSeconds: 2',
      'podMaxBackoffSeconds: Invalid value: 1: must be greater than or equal to PodInitialBackoffSeconds',
    ],
    [
      'extenders: [{urlPrefix: "http://localhost:8888", filterVerb: filter}]',
      'extenders[0].urlPrefix: Invalid value: "http://localhost:8888": must name a Service of this cluster, like http://extender.kube-system.svc:8888/scheduler, or an extender from the editor, like http://localhost:8888/NAME',
    ],
    [
      'extenders: [{urlPrefix: "http://a.b", prioritizeVerb: rank}]',
      'extenders[0].weight: Invalid value: 0: must have a positive weight applied to it',
    ],
    [
      'extenders: [{urlPrefix: "http://a.b", bindVerb: bind}, {urlPrefix: "http://a.c", bindVerb: bind}]',
      'extenders: Invalid value: "found 2 extenders implementing bind": only one extender can implement bind',
    ],
    [
      'profiles: [{schedulerName: a}, {schedulerName: a}]',
      'profiles[1].schedulerName: Duplicate value: "profiles[0].schedulerName"',
    ],
    ['profiles: [{schedulerName: a}, {}]', 'profiles[1].schedulerName: Required value'],
    [
      'profiles: [{plugins: {score: {enabled: [{name: Mine}]}}}]',
      'profiles[0].plugins.score.enabled[0]: ScorePlugin "Mine" does not exist',
    ],
    [
      'profiles: [{plugins: {score: {enabled: [{name: NodeName}]}}}]',
      'profiles[0].plugins.score.enabled[0]: plugin "NodeName" does not extend ScorePlugin plugin',
    ],
    [
      'profiles: [{plugins: {queueSort: {disabled: [{name: "*"}]}}}]',
      'profiles[0].plugins.queueSort: only one queue sort plugin required for profile with scheduler name "default-scheduler", but got 0',
    ],
    [
      'profiles: [{plugins: {multiPoint: {disabled: [{name: DefaultBinder}]}}}]',
      'profiles[0].plugins.bind: at least one bind plugin is needed for profile with scheduler name "default-scheduler"',
    ],
  ])('%s: %s', (text, message) => {
    expect(() => read(text)).toThrow(new Error(message));
  });

  test.each([
    [
      'NodeResourcesFit',
      '{scoringStrategy: {type: Best}}',
      'profiles[0].pluginConfig[0].args.scoringStrategy.type: Unsupported value: "Best": supported values: "LeastAllocated", "MostAllocated", "RequestedToCapacityRatio"',
    ],
    [
      'NodeResourcesFit',
      '{strategy: x}',
      'decoding .profiles[0].pluginConfig[0]: decoding args for plugin NodeResourcesFit: strict decoding error: unknown field "strategy"',
    ],
    [
      'NodeResourcesFit',
      '{scoringStrategy: {type: RequestedToCapacityRatio}}',
      'profiles[0].pluginConfig[0].args.scoringStrategy.requestedToCapacityRatio: Required value: must be specified when type is RequestedToCapacityRatio',
    ],
    [
      'DynamicResources',
      '{filterTimeout: -1s}',
      'profiles[0].pluginConfig[0].args.filterTimeout: Invalid value: "-1s": must be zero or positive',
    ],
    [
      'DynamicResources',
      '{bindingTimeout: 10ms}',
      'profiles[0].pluginConfig[0].args.bindingTimeout: Invalid value: "10ms": must be at least 1 second',
    ],
    [
      'InterPodAffinity',
      '{hardPodAffinityWeight: 101}',
      'profiles[0].pluginConfig[0].args.hardPodAffinityWeight: Invalid value: 101: not in valid range [0, 100]',
    ],
    [
      'InterPodAffinity',
      '{kind: NodeAffinityArgs}',
      'decoding .profiles[0].pluginConfig[0]: args for plugin InterPodAffinity were not of type InterPodAffinityArgs.kubescheduler.config.k8s.io, got NodeAffinityArgs.kubescheduler.config.k8s.io',
    ],
    [
      'PodTopologySpread',
      '{defaultConstraints: [{maxSkew: 1, topologyKey: zone, whenUnsatisfiable: ScheduleAnyway}]}',
      'profiles[0].pluginConfig[0].args.defaultingType: Invalid value: "System": when .defaultConstraints are not empty',
    ],
    ['NodeName', '{}', 'profiles[0].pluginConfig[0].name: Invalid value: "NodeName": takes no arguments'],
  ])('arguments of %s, %s: %s', (plugin, text, message) => {
    expect(() => args(plugin, text)).toThrow(new Error(message));
  });

  test('rejects a wrong or missing kind', () => {
    expect(() => readSchedulerConfiguration('kind: Pod\napiVersion: v1')).toThrow(
      'no kind "Pod" is registered for version "v1"',
    );
    expect(() => readSchedulerConfiguration('just text')).toThrow("Object 'Kind' is missing");
  });
});

describe('plugin arguments', () => {
  const nodes = [node('empty'), node('half')];
  const existingPods = { half: [pod('there', { requests: { cpu: '2', memory: '4Gi' } })] };
  const small = pod('new', { requests: { cpu: '1', memory: '2Gi' } });
  const scoresOf = (text: string) =>
    newFixture({ nodes, pods: existingPods, configuration: args('NodeResourcesFit', text) }).scores(
      small,
      'NodeResourcesFit',
    );

  test('scoringStrategy selects LeastAllocated, MostAllocated or RequestedToCapacityRatio', () => {
    expect(scoresOf('{}')).toEqual({ empty: 75, half: 25 });
    expect(scoresOf('{scoringStrategy: {type: MostAllocated}}')).toEqual({ empty: 25, half: 75 });
    const shape = '[{utilization: 0, score: 0}, {utilization: 50, score: 10}, {utilization: 100, score: 0}]';
    const ratio = `{type: RequestedToCapacityRatio, resources: [{name: cpu}], requestedToCapacityRatio: {shape: ${shape}}}`;
    expect(scoresOf(`{scoringStrategy: ${ratio}}`)).toEqual({ empty: 50, half: 50 });
  });

  test('ignoredResourceGroups exempts resources from filtering', () => {
    const wanting = pod('gpu', { requests: { 'example.com/gpu': '1' } });
    expect(newFixture({ nodes }).place(wanting)).toContain('Insufficient example.com/gpu');
    const configuration = args('NodeResourcesFit', '{ignoredResourceGroups: [example.com]}');
    expect(nodes.map(({ metadata }) => metadata.name)).toContain(newFixture({ nodes, configuration }).place(wanting));
  });

  test('addedAffinity applies to every pod of the profile', () => {
    const configuration = args(
      'NodeAffinity',
      '{addedAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{matchExpressions: [{key: pool, operator: In, values: [a]}]}]}}}',
    );
    const pools = [node('a', { labels: { pool: 'a' } }), node('b')];
    expect(newFixture({ nodes: pools, configuration }).place(pod('any'))).toBe('a');
    expect(newFixture({ nodes: [node('b')], configuration }).place(pod('any'))).toBe(
      "0/1 nodes are available: 1 node(s) didn't match scheduler-enforced node affinity.",
    );
  });

  test('defaultConstraints apply to pods without spread constraints', () => {
    const configuration = args(
      'PodTopologySpread',
      '{defaultingType: List, defaultConstraints: [{maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: DoNotSchedule}]}',
    );
    const web = (name: string) => pod(name, { labels: { app: 'web' } });
    const defaultSelector = () => [{ key: 'app', operator: 'in' as const, values: ['web'] }];
    const w = newFixture({
      nodes,
      pods: { half: [web('one')] },
      configuration,
      defaultSelector: defaultSelector as never,
    });
    expect(w.place(web('two'))).toBe('empty');
  });
});

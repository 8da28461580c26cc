import { stripVTControlCharacters } from 'node:util';
import { describe, expect, it } from 'vitest';
import type { Cause } from '../causes/cause.ts';
import type { Report } from '../report.ts';
import type { NotModelled } from '../scenario.ts';
import { cell, deploymentNamed, down, loseNode, reportOf, row, serviceNamed } from '../testing/reports.ts';
import { badCells } from './bad-cells.ts';
import { renderReport } from './render-report.ts';

const web = serviceNamed('web');

const oneReplica = (name: string): Cause[] => [
  {
    type: 'singleReplica',
    hasSingleNodeVolume: false,
    object: deploymentNamed(name),
    field: 'spec.replicas',
    value: 1,
  },
];

const unwrapped = (text: string) => text.replace(/\s+/g, ' ');

const small = reportOf(
  ['web'],
  [
    row([{ type: 'rollout', workload: deploymentNamed('web') }]),
    row(
      [loseNode(1)],
      [
        web,
        down(357, { deadTrafficSeconds: 50, seedsWithVerdict: 2, currentPlacement: cell(), causes: oneReplica('web') }),
      ],
      [deploymentNamed('web'), cell()],
    ),
  ],
  { source: 'cluster' },
);

/** Ten Services and ten workloads. Every second application goes down, each for a different time. */
function large(): Report {
  const names = Array.from({ length: 10 }, (_, i) => `application-number-${i}`);
  const cellsOf = (name: string, seconds: number) =>
    [serviceNamed(name), deploymentNamed(name)].map((object): Parameters<typeof row>[1] => [
      object,
      names.indexOf(name) % 2 === 0 ? down(seconds, { seedsWithVerdict: 1, causes: oneReplica(name) }) : cell(),
    ]);
  return reportOf(names, [
    ...names.map((name, i) => row([{ type: 'deletePod', workload: deploymentNamed(name) }], ...cellsOf(name, i + 1))),
    ...[1, 2, 3].map((node) => row([loseNode(node)], ...names.flatMap((name, i) => cellsOf(name, 100 * node + i)))),
  ]);
}

describe('renderReport', () => {
  it('prints the table, the causes, the model and the result', () => {
    expect(renderReport(small, { replayCommand: 'whatif replay' })).toMatchInlineSnapshot(`
      "Tried 2 disruptions on 3 nodes, with 3 seeds for the likely placements of pods,
      and the worst that they allow. Seed 1 has the pods where they are now. Each cell
      shows its worst result.

                   Service web     Deployment web
      Lose node-1  down 357 s [1]  reduced
                   2 of 3 seeds
                   as placed now:
                   reduced

      reduced: fewer working pods; down: no working pod
      No effect in any placement: Rollout of web.

      Dead traffic: how long some requests went to a pod that did not serve
                   Service web
      Lose node-1  50 s [1]

      What decided it
      [1] Deployment web, spec.replicas: 1
          There is one replica, so nothing serves until a replacement is ready.

      The model
      Containers are simulated. The result judges placement, readiness and endpoints,
      not the application's code, its data or its calls to other Services.
      Time from scheduling until the containers run: 1 s.
      Start-up time: 5 s (assumed). Give the real one (--startup) for realistic
      durations.
      Time to exit after SIGTERM: 0 s.

      Fails: Service web goes down.
      To step through cell [1]: whatif replay 1
      "
    `);
  });

  it.each([36, 45, 80, 200])('shows every bad cell of a large report within %i columns', (columns) => {
    const report = large();
    const text = renderReport(report, { columns });
    expect(text.split('\n').filter(({ length }) => length > columns)).toEqual([]);
    for (const { number, cell } of badCells(report)) expect(text).toContain(`down ${cell.downSeconds} s [${number}]`);
    expect(unwrapped(text).match(/There is one replica/g)).toHaveLength(1);
  });

  it('lists the reduced cells that a long table leaves out', () => {
    const text = unwrapped(renderReport(large()));
    expect(text).toContain(
      'Reduced for a while - Delete a pod of application-number-1: Service application-number-1 and',
    );
    expect(text).toContain('- Lose node-1, Lose node-2, Lose node-3: Service application-number-1, Deployment');
  });

  it('says that a verdict depends on the worst placement, and defines that', () => {
    const packing = { nodes: ['node-1'], workloads: [] };
    const report = reportOf(['web'], [row([loseNode(1)], [web, { ...down(7), packing, seedsWithVerdict: 0 }])]);
    expect(unwrapped(renderReport(report))).toMatch(/down 7 s \[1] worst placement .*worst placement: only if/);
  });

  it('defines a verdict that only the current placement has', () => {
    const rows = [row([loseNode(1)], [web, down(7, { currentPlacement: cell() })])];
    expect(renderReport(reportOf(['web'], rows))).toContain('reduced: fewer working pods; down: no working pod');
  });

  it('says the same with and without colour', () => {
    const colored = renderReport(small, { color: true });
    expect(colored).toContain('\x1b[31mdown 357 s [1]');
    expect(stripVTControlCharacters(colored)).toBe(renderReport(small));
  });

  it('keeps control characters and long names from breaking the layout', () => {
    const name = `evil\x1b[2J\u202e\n${'x'.repeat(200)}`;
    const report = reportOf([name], [row([loseNode(1)], [serviceNamed(name), down(7, { causes: oneReplica(name) })])]);
    const lines = renderReport(report, { columns: 45 }).split('\n');
    expect(lines.filter((line) => line.length > 45 || /[\p{Cc}\p{Cf}]/u.test(line))).toEqual([]);
    expect(lines.join('\n')).toContain('down 7 s [1]');
  });

  it('does not call a column unaffected if it fails from the start', () => {
    const rows = [row([], [web, down(0, { staysDown: true })]), row([loseNode(1)], [deploymentNamed('web'), cell()])];
    const text = renderReport(reportOf(['web'], rows));
    expect(text).toMatch(/Before any disruption +stays down \[1\] +unaffected/);
    expect(text).toMatch(/Lose node-1 +not judged +reduced/);
  });

  it('shows what changed, but only for the same application', () => {
    const rows = [row([loseNode(1)], [web, cell()], [deploymentNamed('web'), cell()])];
    const after = reportOf(['web'], rows, { source: 'cluster' });
    const text = unwrapped(renderReport(after, { previous: small }));
    expect(text).toContain(
      '1 cell got better. - No longer tried: Rollout of Deployment web. - Better: Lose node-1, Service web: was down 357 s, now reduced',
    );
    expect(renderReport(after, { previous: reportOf(['other'], [], { source: 'cluster' }) })).not.toContain(
      'previous run',
    );
  });

  it('says when more seeds may be what changed a cell', () => {
    const previous = reportOf(['web'], [row([loseNode(1)])], { seeds: 1 });
    const text = unwrapped(renderReport(reportOf(['web'], [row([loseNode(1)], [web, down(7)])]), { previous }));
    expect(text).toContain('1 cell got worse. - That run had 1 seed and this one 3');
  });

  it('says when the nodes differ, and when cells only follow the placement', () => {
    const previous = reportOf(['web'], [row([loseNode(1)], [web, down(7)]), row([loseNode(2)])]);
    const rows = [row([loseNode(1)]), row([loseNode(2)], [web, down(7)])];
    const text = unwrapped(renderReport(reportOf(['web'], rows, { nodes: ['node-1', 'node-2'] }), { previous }));
    expect(text).toContain('No cell got better or worse since the previous run. - That run had other nodes');
    expect(text).toContain('Not counted: 2 cells');
  });

  it('states the budget for pairs, and shows those that add harm', () => {
    const rows = [row([loseNode(1)]), row([loseNode(2)]), row([loseNode(1), loseNode(2)], [web, down(350)])];
    const text = unwrapped(renderReport(reportOf(['web'], rows, { pairs: { possible: 21, tried: 1, budget: 1 } })));
    expect(text).toContain('Tried 1 of 21 pairs, within a budget of 1.');
    expect(text).toContain('Lose node-1 + Lose node-2 down 350 s [1]');
  });

  describe('with objects that are not modelled', () => {
    const notModelled = (blocksVerdict: boolean): NotModelled[] => [
      { object: serviceNamed('db'), reason: { type: 'noSelector' }, blocksVerdict },
    ];

    it('does not limit "survives" for one that cannot affect it', () => {
      const text = unwrapped(
        renderReport(reportOf(['web'], [], { result: 'survives', notModelled: notModelled(false) })),
      );
      expect(text).toContain('Survives: every Service');
      expect(text).not.toContain('This says nothing about 1 object that could not be modelled.');
      expect(text).toContain('- Service db: Its endpoints are managed by something else');
    });

    it('never says "survives" if one blocks the verdict', () => {
      const text = renderReport(reportOf(['web'], [], { result: 'inconclusive', notModelled: notModelled(true) }));
      expect(text).toContain('Inconclusive: Service db could not be modelled.');
      expect(text).not.toMatch(/survives/i);
    });
  });
});

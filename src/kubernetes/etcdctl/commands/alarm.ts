// The `alarm` commands.

import type { AlarmMember } from '../../etcd/api/types.ts';
import type { Command } from '../command.ts';
import { fieldLines, jsonOf, type Result } from '../printer.ts';

const alarmResult = (alarms: AlarmMember[] = []): Result => ({
  simple: () => alarms.map(({ memberID, alarm }) => `memberID:${memberID} alarm:${alarm} `),
  json: () => jsonOf('/v3/maintenance/alarm', { alarms }),
  fields: () => alarms.flatMap(({ memberID, alarm }) => [...fieldLines({ MemberID: memberID, AlarmType: alarm }), '']),
});

export const alarmCommands: Command[] = [
  {
    name: 'alarm list',
    short: 'List the active alarms',
    async run({ client, printer }) {
      const { alarms } = await client.api.alarm({ action: 'GET' });
      await printer.print(alarmResult(alarms));
    },
  },
  {
    name: 'alarm disarm',
    short: 'Clear all alarms',
    async run({ client, printer }) {
      const { alarms = [] } = await client.api.alarm({ action: 'GET' });
      for (const alarm of alarms) await client.api.alarm({ action: 'DEACTIVATE', ...alarm });
      await printer.print(alarmResult(alarms));
    },
  },
];

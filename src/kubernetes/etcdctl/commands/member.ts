// The `member` commands.

import { bool, text } from '../../../base/command/flags.ts';
import { quote } from '../../api/status.ts';
import type { MemberChangeResponse } from '../../etcd/api/types.ts';
import { utf8ToBytes } from '../../etcd/bytes.ts';
import { type Command, type Context, onlyArgument, parseInteger } from '../command.ts';
import { badArgs } from '../errors.ts';
import { fieldLines, headerFields, hex, jsonOf, quoteBytes } from '../printer.ts';

const peerUrls = text('peer-urls', "The member's peer URLs, separated by commas");
const idDigits = 16;
const padded = (id: string | undefined) => hex(id).padStart(idDigits);

const supportedScheme = /^(http|unix)s?:/i;
const hostAndPort = /:\/\/.*:\d*(\/|$)/;

function peerUrlsOf({ flags }: Context): string[] {
  if (!flags.string('peer-urls')) throw badArgs('member peer urls not provided');
  const urls = flags.string('peer-urls').split(',');
  for (const url of urls) {
    if (!supportedScheme.test(url)) throw new Error(`URL scheme must be http, https, unix, or unixs: ${url}`);
    if (!hostAndPort.test(url)) throw new Error(`URL address does not have the form "host:port": ${url}`);
  }
  return urls;
}

const add: Command = {
  name: 'member add',
  operands: '<memberName>',
  short: 'Add a member, which must then be started',
  flags: [peerUrls, bool('learner', 'Add it as a learner, which does not vote or count towards the quorum')],
  async run(context) {
    const { args, flags, client, printer, io } = context;
    const guesses = args.filter((arg) => /^http/i.test(arg)).map((url) => `, did you mean --peer-urls=${url}`);
    const name = onlyArgument(
      args,
      args.length > 0 ? `too many arguments${guesses.join('')}` : 'member name not provided',
    );
    const peerURLs = peerUrlsOf(context);
    const isLearner = flags.bool('learner');
    const hint = io.howToStart?.(peerURLs[0] ?? '', isLearner);
    const response = await client.api.memberAdd({ peerURLs, isLearner });
    const { header, member = {}, members = [] } = response;
    const cluster = members.flatMap((each) =>
      (each.peerURLs ?? []).map((url) => `${each.ID === member.ID ? name : (each.name ?? '')}=${url}`),
    );
    await printer.print({
      simple: () =>
        [
          `Member ${padded(member.ID)} added${member.isLearner ? ' as learner' : ''} to cluster ${padded(header?.clusterId)}`,
          '',
          `ETCD_NAME=${quote(name)}`,
          `ETCD_INITIAL_CLUSTER=${quote(cluster.join())}`,
          `ETCD_INITIAL_ADVERTISE_PEER_URLS=${quote(peerURLs.join())}`,
          'ETCD_INITIAL_CLUSTER_STATE="existing"',
        ].map(utf8ToBytes),
      json: () => jsonOf('/v3/cluster/member/add', response),
    });
    if (hint) io.hint?.(hint);
  },
};

const change = (
  verb: 'remove' | 'update' | 'promote',
  short: string,
  call: (context: Context, ID: string) => Promise<MemberChangeResponse>,
): Command => ({
  name: `member ${verb}`,
  operands: '<memberID>',
  short,
  flags: verb === 'update' ? [peerUrls] : [],
  async run(context) {
    const given = onlyArgument(context.args, 'member ID is not provided');
    const ID = parseInteger(given, 'unsignedHex', (cause) =>
      badArgs(`bad member ID arg (${cause}), expecting ID in Hex`),
    );
    const response = await call(context, ID);
    const cluster = `${verb === 'remove' ? 'from' : 'in'} cluster ${padded(response.header?.clusterId)}`;
    await context.printer.print({
      simple: () => [`Member ${padded(ID)} ${verb}d ${cluster}`],
      json: () => jsonOf(`/v3/cluster/member/${verb}`, response),
    });
  },
});

export const memberCommands: Command[] = [
  add,
  change('promote', 'Make a learner a voter', ({ client }, ID) => client.api.memberPromote({ ID })),
  change('remove', 'Remove a member, which then exits', ({ client }, ID) => client.api.memberRemove({ ID })),
  change('update', "Change a member's peer URLs", (context, ID) =>
    context.client.api.memberUpdate({ ID, peerURLs: peerUrlsOf(context) }),
  ),
  {
    name: 'member list',
    short: 'List the members, including those that are down',
    flags: [text('consistency', 'Has no effect: the member responds from its own state')],
    async run({ client, printer }) {
      const response = await client.api.members({});
      const members = (response.members ?? []).map((member) => ({
        name: '',
        peerURLs: [],
        clientURLs: [],
        isLearner: false,
        ...member,
      }));
      await printer.print({
        table: {
          columns: ['ID', 'STATUS', 'NAME', 'PEER ADDRS', 'CLIENT ADDRS', 'IS LEARNER'],
          rows: members.map(({ ID, name, peerURLs, clientURLs, isLearner }) => [
            hex(ID),
            name ? 'started' : 'unstarted',
            name,
            peerURLs.join(','),
            clientURLs.join(','),
            isLearner,
          ]),
        },
        json: () => jsonOf('/v3/cluster/member/list', response),
        fields: () => [
          ...headerFields(response),
          ...members.flatMap(({ ID, name, peerURLs, clientURLs, isLearner }) => [
            ...fieldLines({ ID, Name: quoteBytes(name) }),
            ...peerURLs.flatMap((url) => fieldLines({ PeerURL: quoteBytes(url) })),
            ...clientURLs.flatMap((url) => fieldLines({ ClientURL: quoteBytes(url) })),
            ...fieldLines({ IsLearner: isLearner }),
            '',
          ]),
        ],
      });
    },
  },
];

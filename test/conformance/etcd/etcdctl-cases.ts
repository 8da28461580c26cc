// Shell scripts for etcdctl.test.ts. They run in order on one store. `e` is etcdctl with --endpoints.

const formats = ['simple', 'json', 'fields', 'table'];
const inFormats = (...scripts: string[]) =>
  formats.flatMap((format) => scripts.map((script) => script.replace('-w F', `-w ${format}`)));
const each = (list: string) => list.split(';').map((args) => `e ${args.trim()}`);
const txn = (input: string, flags = '') => `e txn ${flags} <<'END'\n${input}\nEND`;
const withLease = (script: string) => `L=$(e lease grant 500 | cut -d' ' -f2); ${script}; echo $?; e lease revoke $L`;

/** Members are listed in the order of their random IDs. */
const sorted = String.raw`sed -E 's#http://[^,"]*#URL#g' | tr -s ',"{}[] ' '\n' | grep -v '^:*[0-9a-f]*$' | LC_ALL=C sort`;

export const cases = [
  ...each(`version; put a 1; put b 3; put a 2; put ab 0; put 'ü ñ' '日本 "x"'; put empty ''; put -- neg -1; put x y z`),
  String.raw`printf 'l1\n\tl2\\\n' | e put text`,
  txn(`\n${String.raw`put "bin\xff" "\x00\x07\xc3\u00a0\177"`}\n\n`),
  ...inFormats(
    ...each(`get a -w F; get none -w F; get '' --prefix -w F; get a --from-key --limit 2 -w F; put p 1 -w F;
    put p 2 --prev-kv -w F; del p --prev-kv -w F; del p -w F; member list -w F; endpoint status -w F; lease list -w F;
    lease timetolive 1 -w F`),
  ),
  ...each(`get a b; get a --prefix --keys-only; get a --prefix --print-value-only; get a --rev=2; get bin --prefix --hex;
    get a --consistency=s; get a c --order=descend; get a c --sort-by=value; get a c --sort-by=MODIFY --order=DESCEND;
    get a c --sort-by=create; get '' --from-key --keys-only; -w json get a; get; get ''; get a b --prefix;
    get a --prefix --from-key; get a --consistency=x; get a --order=x; get a --sort-by=x; get a --rev=9999; get a -w x;
    get a --print-value-only -w json; put; put a; put '' v; put a b --lease x; put a b --lease 1; put a b --ignore-value;
    put none --ignore-value; del; del a b --prefix; del x z; del ne --prefix; lease grant; lease grant x;
    lease grant 99999999999; lease revoke; lease revoke x; lease revoke 1; lease revoke ffffffffffffffff; lease timetolive;
    lease keep-alive; lease keep-alive 1; lease keep-alive --once 1; watch; watch a b --prefix; lock;
    elect; elect a; elect -l a b; move-leader; move-leader x; move-leader 1; defrag; alarm list;
    alarm list -w json; alarm disarm; endpoint status --cluster; endpoint health 2>&1; endpoint health -w json;
    endpoint health -w table; endpoint health -w fields; endpoint hashkv; endpoint hashkv -w table; txn a;
    get a --cacert none; get a --cert c; get a --cert=`),
  ...each(`member add; member add a; member add a http://b:1; member add a --peer-urls=b:1; member remove; member remove x;
    member add a --peer-urls=http://b;
    member remove 1; member update 1; member update 1 --peer-urls=http://b:1; member promote; member promote 1 2`),
  // etcd derives an ID from the URL and the second, so each case has its own. Only 3.6 prints "as learner".
  ...formats.map(
    (
      format,
      i,
    ) => `e member add b --learner --peer-urls=http://127.9.9.9:1${i} -w ${format} | sed 's/ as learner//;s/etcd-1/n1/g' | ${sorted}
      M=$(e member list | grep unstarted | cut -d, -f1)
      e member add c --learner --peer-urls=http://127.9.9.9:2; e member promote $M
      e member remove $M -w ${format}`,
  ),
  `for verb in promote remove; do e member $verb $(e member list | cut -d, -f1); done`,
  'e member update $(e member list | cut -d, -f1) --peer-urls=$(e member list | cut -d, -f4)',
  'e move-leader $(e member list | cut -d, -f1)',
  'export ETCDCTL_API=3 ETCDCTL_WRITE_OUT=json; e get a',
  'export ETCDCTL_HEX=true; e get a',
  'export ETCDCTL_WATCH_KEY=a; e watch b',
  withLease('e put k v --lease=$L; e put k w --ignore-lease; e get k -w json'),
  ...inFormats(
    withLease('e put k v --lease=$L; e lease timetolive $L --keys -w F'),
    withLease('e lease keep-alive --once $L -w F'),
    withLease('e lease list -w F'),
    'e lease grant 500 -w F; e lease revoke $(e lease list | tail -1)',
    `e lease revoke $(e lease grant 500 | cut -d' ' -f2) -w F`,
    txn('value("a") = "2"\n\nput t "two words"\nget a --prefix\ndel none\n\n', '-w F'),
    txn('mod("a") < "2"\n\nput t 1\n\n', '-w F'),
    // The failing command ends the watch.
    'e watch p --rev 1 --prev-kv -w F -- false',
  ),
  `e lock l -- sh -c 'echo $ETCD_LOCK_KEY $ETCD_LOCK_REV'; e get l/ --prefix`,
  ...each('lock l false; lock l echo held'),
  `e watch a --prefix --rev 1 -- sh -c 'echo $ETCD_WATCH_EVENT_TYPE $ETCD_WATCH_KEY $ETCD_WATCH_VALUE; exit 3'`,
  txn('create("new") = "0"\nver("a") > "1"\nval("b") != "x"\n\nput new "a b"\n\nget new\n', '-i'),
  txn('c("new") = "0"\n\nput new 2\n\nget new\n'),
  ...['foo', 'mod("a") > "x"', 'size("a") > "1"', '\nfoo a', '\nput a b', '\nput d 1\ndel d\n\n'].map((input) =>
    txn(input),
  ),
  ...each(`snapshot save; snapshot save none/s.db; snapshot save s.db; snapshot status; snapshot status none; snapshot restore;
    snapshot restore none --data-dir d0; snapshot restore s.db --name x; --data-dir d1 snapshot restore s.db;
    snapshot status s.db | cut -d, -f2; snapshot status s.db -w table | head -2; compaction; compaction x; compaction 4;
    compact 5 --physical; compaction 3; compaction 9999; get a --rev 2; watch a --rev 2; del '' --prefix`),
];

/** The cases whose output differs, and why. */
export const differences: Record<string, string> = {
  'e endpoint health': 'prints to standard output, so that it can be piped',
  'e snapshot restore s.db --data-dir d1': 'says "not empty", because an empty directory is accepted',
  'head -c 500 s.db > t.db; e snapshot restore t.db --data-dir d2': 'names the cause',
  'e get a --count-only -w fields': 'a flag of later versions',
  'e get --foo': 'prints the error once, without the usage',
  'e lock --ttl 500 l true; e lease list': "revokes the lock's lease, which etcdctl leaves to expire",
  [txn("\nput q 'a b c'\nget q\n\n")]: 'etcdctl 3.4 truncates single-quoted words',
  'e foo': 'prints the error once',
  'e get a -w protobuf': 'not supported',
  'e user list': 'not supported',
};

// yq's operators in jq, where jq lacks them or defines them differently. compile.ts emits the names that start with
// "_".

/** Part of each error for which yq links to its manual. Some pass through jq, which keeps only their text. */
export const unsupported = 'is not supported here';

export const prelude = String.raw`
def tag: {object: "!!map", array: "!!seq", string: "!!str", boolean: "!!bool", null: "!!null"}[type]
  // if $_numbers[tojson] // tojson | test("^[-+]?(0[xo].*|\\d+)$") then "!!int" else "!!float" end;
def kind: {object: "map", array: "seq"}[type] // "scalar";
def _scalar: type != "object" and type != "array";
def _unsupported($what): error("\($what) ${unsupported}");
# Passes its input on, and warns that yq may give another result.
def _uncertain($what): ($what | debug | empty), .;
# Warnings count only inside this, because the filters that track effects also run on values that yq never sees.
def _reporting(f): (true | debug) as $on | f | (false | debug) as $off | .;
def _unbound: "\u0000unbound";
def _spelled_null: if $_spellsNull then _uncertain("using null as text when the input has ~ or an empty value") end;
# The maps with a merge key that this value may be, possibly after an edit.
def _merges: objects as $map | $_merges[] | select(.value == $map or (
  .value as $old | all($old | keys[]; in($map)) and all(.inherited[]; $old[.] == $map[.])
    and all($_docs[].value | ..; . != $map)));
def _unmerged($what; matters):
  if any(_merges; matters) then _uncertain("\($what) on a map with a merge key (<<)") end;
def _unmerged($what): _unmerged($what; true);
# An entry without a value discards those before it.
def _object($entries):
  if $entries == [] then {} else reduce $entries[] as $next ([]; if . == [] then $next else [.[] | . + $next[]] end) | .[] end;
def tostring:
  if type == "number" then $_numbers[tojson] // tojson
  elif . == null then _spelled_null | "null"
  elif _scalar then "\(.)"
  else _unsupported("converting a \(kind) to a string without to_json") end;
def _glob($pattern):
  if $pattern | contains("*") or contains("?") then
    test("\\A" + ($pattern | split("*") | map(split("?") | map("\\Q\(.)\\E") | join(".")) | join("[\\s\\S]*")) + "\\z")
  else . == $pattern end;
def _get($key; $readOnly):
  if type == "object" then
    ($key | tostring) as $name | if $name | contains("*") then .[keys_unsorted[] | select(_glob($name))]
      elif $name == "<<" then _unmerged("reading <<") | .[$name]
      elif $readOnly and (has($name) | not) then empty else .[$name] end
  elif type == "array" then .[$key | try tonumber catch error("cannot index array with '\($key)'")]
  elif . == null and ($readOnly | not) then .[$key]
  else empty end;
def _paths(f): try path(f) catch empty;
# For values without a path in the input: yields ["untracked"] if an effect is on what may be an alias or its anchor.
def _untracked(nodes; effects):
  def shared: IN($_anchored[]);
  select($_anchored != []) | first(nodes? | effects? as $effect | $effect[:-1] as $at | select(
    if $effect[-1] == "inspect" then getpath($at)? | shared
    elif $effect[-1] | IN("write", "delete") then
      any(range($at | length) as $i | getpath($at[:$i])? | shared or IN(_merges.inherited[]; $at[$i]); .)
    else $effect[-1] == "untracked" end) | ["untracked"]);
def _piped_effects(origin; nodes; $changes; effects):
  (_paths(origin) as $at | $at + (getpath($at) | effects)?),
  _untracked(select($changes or isempty(_paths(origin))) | nodes; effects);
def _is_missing($at): $at != [] and try (getpath($at[:-1]) | . == null or (has($at[-1]) or $at[-1] < 0 | not)) catch false;
def _warn_missing($at): _uncertain("reading the missing key .\($at - [null] | join(".")) together with its parent");
# yq adds a missing key when it reads it. Warns if that would change the results of f.
def _check_missing(visits; f):
  def add_missing($at): if $at[-1] == null then setpath($at[:-1]; []) else setpath($at; null) end;
  [visits? as $at | select(_is_missing($at) and [f?] != [(add_missing($at) | f)?]) | _warn_missing($at)] as $checked | .;
def _to_number: . as $text | first($_numbers | to_entries[] | select(.value == $text).key) // . | tonumber;
def _descend($root; $inherited; $findsScalars):
  [select($_merges != []) | .. | _unmerged(".."; .shadows or ($findsScalars | not))] as $checked
  | if $inherited == [] then .. else
    . as $start | (first($root | path(.. | select(. == $start))) // []) as $base
    | def below($at): ., (select(_scalar | not) | keys_unsorted[] as $key
        | select($at + [$key] | IN($inherited[]) | not) | .[$key] | below($at + [$key]));
      below($base) end;
def _or_else(f; fallback): [f] | if . == [] then fallback else .[] end;
def _or_null(f): _or_else(f; null);
def _alternative(a; b): [a] as $all | if $all | length < 2 or all then a // b else $all[] as $one | $one // b end;
def _compare($a; $b; holds): [$a, $b]
  | if any(_scalar | not) then error("maps and arrays not yet supported for comparison")
    elif any(. == null) then $a == $b and holds
    elif all(type == "number") or all(type == "string") then holds
    else error("\($a | tag) not yet supported for comparison") end;
def _del(paths): select(any(path(paths); . == []) | not) | del(paths);
def _shell_quote: split("'") | map(sub("(?<rest>[^A-Za-z0-9_@%+=:,./-][\\s\\S]*)"; "'\(.rest)'")) | join("\\'");
def _equals($a; $b):
  if $a == null or $b == null then $a == $b else ($a | _scalar and (tostring | _glob($b | tostring))) end;
def _add($a; $b):
  if $a == null or $b == null then $a + $b
  elif ($a | type) == "array" and ($b | type) != "array" then $a + [$b]
  elif all($a, $b; type == "string") and ($a | test("^\\d{4}-\\d\\d-\\d\\d(T|$)")) and ($b | test("^-?([\\d.]+[hms]+)+$"))
    then _unsupported("date arithmetic")
  elif all($a, $b; _scalar) and any($a, $b; type == "string") then ($a | tostring) + ($b | tostring)
  else $a + ($b | _unmerged("+")) end;
def _sum($a; $b): if $a == [] then $b[] elif $b == [] then $a[] else _add($a[]; $b[]) end;
def _modulo($a; $b): if $b == 0 then error("cannot modulo by 0") else fmod($a; $b) end;
def _merge($a; $b; $flags):
  def flag($letter): $flags | contains($letter);
  if all($a, $b; type == "object") or (all($a, $b; type == "array") and flag("d")) then
    reduce ($b | _unmerged("*") | keys_unsorted[]) as $key ($a;
      ($a | _unmerged("*"; IN(.inherited[]; $key) and (.shadows or $flags != "" or ($b[$key] | _scalar | not)))) as $checked
      | if has($key) then .[$key] = (_merge(.[$key]; $b[$key]; $flags)
          | if IN($_aliased[]; [$key, $a[$key]], [$key, $b[$key]]) and . != $b[$key] and (flag("n") | not)
            then _uncertain("merging the alias at \($key)") end)
        elif flag("?") then . else .[$key] = $b[$key] end)
  elif all($a, $b; type == "array") and flag("+") then $a + $b
  elif flag("n") and $a != null then $a
  else $b end;
def _multiply($a; $b; $flags):
  if $b == null then $a elif $b | _scalar then $a * $b else _merge($a; $b; $flags) end;
def _update(paths; f): reduce path(paths) as $p (.; reduce (getpath($p) | limit(1; f)) as $value (.; setpath($p; $value)));
def with(paths; f; origin): _update(paths;
  if any(_paths(origin); . != []) then _uncertain("a body of with that ends at another node") end | f);
def _select(f): select(any(f; .));
def _length:
  if _scalar and . != null then tostring else _unmerged("length"; .shadows or (.inherited | length) != 1) end | length;
def _has($key): if type == "object" then _unmerged("has"; IN(.inherited[], "<<"; $key)) | has($key | tostring) else try has($key) catch false end;
def _join($separator): map(if . == null then "" else tostring end) | join($separator);
def _groups(f; text): [range(length) as $i | .[$i] | [$i, ., [f][0]]]
  | if map(.[2] | nulls) | length > 1 then _spelled_null end
  | group_by(.[2] | if . == null then "null" else text end) | sort_by(.[0][0]) | map(map(.[1]));
def _group_by(f): _groups(f; tostring);
def _unique_by(f): _groups(f; if _scalar then tostring else [tojson] end) | map(.[0]);
def _unique: _unique_by(.);
def _first(f): first(.[]? | _select(f));
def _first: first;
def _min: select(length > 0) | min;
def _max: select(length > 0) | max;
def _ascii: if test("(?![a-zA-Z])\\p{L}") then _unsupported("changing the case of non-ASCII letters") end;
def _ascii_classes:
  def ranges: {d: "0-9", w: "0-9A-Za-z_", s: "\\t\\n\\f\\r "}[.];
  gsub("(?<set>\\[\\^?\\]?(\\[:\\w+:\\]|\\\\.|[^\\]])*\\])|\\\\(?<letter>.)";
    if .set then .set | gsub("\\\\(?<letter>.)"; .letter | ranges // "\\\(.)")
    else .letter | "[\(ranges // "^\(ascii_downcase | ranges | values)")]" // "\\\(.)" end);
# In Go, classes are ASCII, and $ does not match before a final newline.
def _regex($pattern):
  (utf8bytelength != length and test("(?![[:ascii:]])[\\w\\s]")) as $isUnicode
  | endswith("\n") as $endsLine | $pattern | gsub("\\(\\?P<"; "(?<")
  | if $isUnicode then _ascii_classes
      | if test("\\\\[bBDWS]|\\[:") then _uncertain("matching non-ASCII text with \($pattern)") end end
  | if $endsLine and (test("\\(\\?[a-z]*m") | not) then gsub("(?<kept>\\\\.|\\[(\\\\.|[^\\]])*\\])|\\$"; .kept // "\\z") end;
def _test($pattern): test(_regex($pattern));
def _capture($pattern): capture(_regex($pattern));
# Go skips an empty match directly after another match.
def _matches($pattern; $flags): [match(_regex($pattern); $flags)] as $all | range($all | length) as $i | $all[$i]
  | select($i == 0 or .length > 0 or .offset > ($all[$i - 1] | .offset + .length))
  | {string, offset, length, captures: [.captures[] | {string, offset, length, name} | del(.name | nulls)]};
def _match($pattern; $flags): . as $text | _matches($pattern; $flags)
  | (., .captures[] | select(.string)) |= . + {offset: ($text[:.offset] | utf8bytelength), length: (.string | utf8bytelength)};
def _match($pattern): _match($pattern; null);
def _sub($pattern; $replacement):
  . as $text | reduce ([_matches($pattern; "g")] | reverse[]) as $match ($text;
    .[:$match.offset] + ($replacement | gsub("\\$(\\{(?<a>\\w+)\\}|(?<b>\\w+))"; (.a // .b) as $group
      | (try ([$match] + $match.captures)[$group | tonumber] catch ($match.captures[] | select(.name == $group))).string // ""))
    + .[$match.offset + $match.length:]);
def _pick($keys): . as $in | ($keys | map(select(. as $key | $in | _has($key)))) as $found
  | if type == "array" then [.[$found[]]] else reduce $found[] as $key ({}; .[$key] = $in[$key]) end;
def omit($keys): delpaths($keys | map([.]));
def filter(f): map(_select(f));
def sort_keys(paths): _update(paths; if type == "object" then _unmerged("sort_keys"; .shadows) | . as $in | reduce keys[] as $key ({}; .[$key] = $in[$key]) end);
def explode(paths): .;
def _to_json($indent):
  def _indented($margin): ($margin + " " * $indent) as $inner
    | if _scalar or length == 0 then tojson
      elif type == "array" then "[\n\(map($inner + _indented($inner)) | join(",\n"))\n\($margin)]"
      else "{\n\(to_entries | map("\($inner)\(.key | tojson): \(.value | _indented($inner))") | join(",\n"))\n\($margin)}" end;
  walk(if type == "number" and (tojson | contains(".")) then . + 0 end)
  | if $indent == 0 then tojson else _indented("") + "\n" end;
def _to_json: _to_json(2);
def _separated($separator):
  def row: map(tostring | if contains($separator) or test("[\"\n]") then [.] | @csv end) | join($separator);
  if _scalar then .
  elif .[0] | _scalar then row
  elif (.[0] | type) == "array" then map(row) | join("\n")
  else (.[0] | keys_unsorted) as $header | [$header, (.[] | [.[$header[]] | if . == null then "" end])] | _separated($separator) end;
def to_props:
  if _scalar then . else [paths(_scalar) as $p | "\($p | _join(".")) = \(getpath($p) | tostring)"] | join("\n") end;
def envsubst: gsub("\\$\\$|\\$\\{(?<name>\\w+)((?<colon>:)?(?<sign>[-=+])(?<word>[^}]*))?\\}|\\$(?<bare>\\w+)";
  $_env[.name // .bare // ""] as $value | ($value != null and (.colon == null or $value != "")) as $isSet
  | if (.name // .bare) == null then "$"
    elif .sign == "+" then if $value then .word | envsubst else "" end
    elif $isSet then $value
    else .word // "" | envsubst end);
`;

/** Functions that have the same name in jq or the prelude. */
const sameName = `add all any contains delpaths envsubst error explode filter flatten from_entries kind map
  map_values not omit reverse setpath sort sort_by sort_keys split tag to_entries to_props trim with
  with_entries true false null @base64d`;
/** Functions that the prelude defines with the prefix "_". */
const redefined =
  'capture del first group_by has join length match max min pick select sub test to_json unique unique_by';

/** The jq for each of yq's function names. Names are looked up in lower case and without underscores. */
export const functions = new Map(
  Object.entries({
    ...Object.fromEntries(sameName.split(/\s+/).map((name) => [name, name])),
    ...Object.fromEntries(redefined.split(' ').map((name) => [name, `_${name}`])),
    keys: 'keys_unsorted',
    type: 'tag',
    any_c: 'any',
    all_c: 'all',
    upcase: '(_ascii | ascii_upcase)',
    downcase: '(_ascii | ascii_downcase)',
    to_string: 'tostring',
    to_number: '_to_number',
    from_json: 'fromjson',
    '@json': '_to_json(0)',
    '@uri': '(@uri | gsub("%20"; "+"))',
    '@base64': '(tostring | @base64)',
    '@sh': '(tostring | _shell_quote)',
    '@csv': '_separated(",")',
    '@tsv': '_separated("\\t")',
    split_doc: '.',
    di: '$_doc.index',
    document_index: '$_doc.index',
    fi: '$_doc.fileIndex',
    file_index: '$_doc.fileIndex',
    filename: '$_doc.file',
    path: '$_path',
    key: '$_path[-1:][]',
    parent:
      '($_root | select($_path != []) | if _is_missing($_path) then _warn_missing($_path) end | getpath($_path[:-1]))',
  }).map(([name, jq]) => [name.replaceAll('_', ''), jq]),
);

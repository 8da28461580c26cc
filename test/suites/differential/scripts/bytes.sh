# Bytes pass unchanged between commands.
printf '\x89' | od -An -tx1
od -An -tx1 < <(printf '\xef\xbb\xbf\xff\0')
zcat <(echo compressed | gzip)
echo a > a; echo b > b; jq -R . a b
jq -nr '" a ", ""' | od -An -c
jq -nr '""' | wc -c
jq -nj '{a: ["b"]}, 1, "c\n"'

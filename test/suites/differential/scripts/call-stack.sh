cat > lib <<'END'
trace() {
  echo "${FUNCNAME[*]}; ${BASH_SOURCE[*]}; ${BASH_LINENO[*]}"
  local i=0; while caller $i; do i=$((i + 1)); done; caller
}
echo "${FUNCNAME-none}; ${BASH_SOURCE[*]}"; trace
END
cat > setup <<'END'
caller; echo "$BASH_SOURCE $BASH_LINENO"
. ./lib
set -Eeu; trap trace ERR
step() {
  false
}
step
END
bash setup
# With -E, subshells inherit the ERR trap.
cat > subshells <<'END'
trap 'echo "$LINENO$(false)" >&2' ERR
f() { false; true; }
(false; true)
x=$(false)
false | true
f | cat
false & wait
if (false); then :; fi
x=$(false) || true
true | false
END
bash subshells; bash -E subshells
bash -c 'echo "${BASH_SOURCE[0]:-none} ${BASH_SOURCE-none}"; caller'

export KUBECTL_KYAML=true
cat > widget.yaml <<'END'
apiVersion: example.com/v1
kind: Widget
metadata: {name: a}
keys: {a.io/b-c_d: 1, "no": 2, "On": 2, "null": 3, "1a": 4, "80": 5, "a b": 6, "f:x": 7, .x: 8, x-: 9, _x: 1, "": 2, é: 3, "2024-01-01": 4}
lists: [[], {}, [1, a, null, true, 1.5], [{a: 1}, {}], [{a: 1}, 2], [[1], [2]]]
text: ["<a> \"é\"\t\\\e", "a\n  b\n\n\tc\t\"\\n\n", " a \nb", "\n"]
nested: {file: "a\nb\n"}
END
kubectl label --local -f widget.yaml -f widget.yaml a=b -o kyaml
kubectl label --local -f widget.yaml a=b -o kyaml | kubectl label --local -f - c=d -o yaml

/** The style of the page. Its colours are blue, orange, yellow and grey, which also differ in lightness, and states are named in words. */
export const STYLE = `
:root{--ok:#0b62a8;--ok-mid:#a9cdec;--ok-soft:#e6f0f9;--no:#b54200;--no-soft:#fdeee3;--wait:#ecc04f;--wait-soft:#fcf2d2;--still:#7b8696;--edge:#b6bec9;--paper:#f4f6f8}
@media screen and (prefers-color-scheme:dark){:root{--ok:#7cbdf5;--ok-mid:#2c5578;--ok-soft:#1d3247;--no:#ff9a57;--no-soft:#3d281b;--wait:#94791c;--wait-soft:#3b3316;--still:#6f7b8a;--edge:#526072;--paper:#12171d}}
*{box-sizing:border-box}body{max-width:1200px;padding:0 clamp(8px,2vw,24px);margin:24px auto 40px;overflow-wrap:anywhere}
@media(min-width:1800px){body{zoom:1.25}}@media(min-width:2300px){body{zoom:1.6}}
h1{font-size:clamp(22px,3vw,30px);line-height:1.2;letter-spacing:-.015em;margin:0}h2{margin:0 0 8px}p{margin:6px 0}
h3{font-size:13px;margin:0 0 4px;color:var(--faint)}code{font:.92em ui-monospace,monospace}.faint{color:var(--faint);font-size:13px}
header{display:flex;flex-wrap:wrap;gap:4px 24px;align-items:center;padding:0 4px}header>div{flex:1 1 520px}header p{color:var(--faint)}
section,details{background:var(--card);border:1px solid var(--line);border-radius:12px;padding:clamp(12px,2vw,20px);margin:14px 0;min-width:0;scroll-margin-top:8px}
details{padding-block:12px}summary{cursor:pointer;font-weight:600}
.two{display:grid;gap:16px 36px}.two>*{min-width:0}@media(min-width:880px){.two{grid-template-columns:1fr 1fr}}
.row{display:flex;flex-wrap:wrap;gap:8px;align-items:center;margin:8px 0 0}section>.row:first-child{margin:0 0 10px}

button,select,input,textarea{font:inherit;color:inherit}
button,select,input[type=number],textarea{background:var(--card);border:1px solid var(--edge);border-radius:7px;padding:5px 12px;min-height:36px}
button{cursor:pointer;font-size:14px;touch-action:manipulation}@media(hover:hover){button:hover{border-color:var(--ok)}}
button[aria-disabled=true],button:disabled{opacity:.45;cursor:default;border-color:var(--edge)}
button.main{background:var(--ok);border-color:var(--ok);color:var(--card);font-weight:600}button[aria-pressed=true]{background:var(--ok-soft);border-color:var(--ok);font-weight:600}
button.link{border:0;background:none;padding:0;min-height:24px;font-size:inherit;color:var(--link);text-decoration:underline}
kbd{font:11px ui-monospace,monospace;margin-left:6px;opacity:.75}@media(pointer:coarse){button,select{min-height:44px}}@media(pointer:coarse),(max-width:520px){kbd{display:none}}
textarea{width:100%;font:13px ui-monospace,monospace}input[type=number]{width:7em}

.choices{display:grid;grid-template-columns:repeat(auto-fill,minmax(145px,1fr));gap:8px 12px;align-content:start}
.choices label{display:grid;gap:2px;font-size:13px;color:var(--faint)}.choices select{font-size:15px;color:var(--ink);width:100%;min-width:0;padding-inline:8px}
.note{--tone:var(--ok);background:var(--ok-soft);padding:14px 18px;border-radius:10px;margin:0}.note.bad{--tone:var(--no);background:var(--no-soft)}.note.neutral{--tone:var(--ink);background:var(--plain)}
.note h2{display:flex;gap:10px;align-items:center;font-size:22px;line-height:1.2;color:var(--tone)}
.sign{flex:none;width:26px;border-radius:50%;background:var(--tone);color:var(--card);font-size:16px;line-height:26px;text-align:center}
.stale>#verdict{opacity:.5;transition:opacity .2s .3s}#summary{margin:6px 4px 0;font-weight:600}#explanation .note{margin-top:12px}#problem{white-space:pre-line;margin-top:12px}#advice{min-height:112px}#advice p{margin-top:0}
#about+#verdict+#others{grid-column:1/-1}
.band{display:grid;grid-auto-flow:column;grid-template:repeat(4,auto)/repeat(50,1fr);gap:2px;max-width:560px;margin-top:8px}.band i{aspect-ratio:1;border-radius:50%;background:var(--plain)}
.band .safe{background:var(--ok)}.band .brief{background:var(--ok-mid)}.band .outage{background:var(--wait);border-radius:1px}.band :is(.permanent,.violation){background:var(--no);border-radius:1px}

#tour{position:sticky;top:4px;z-index:1;display:flex;flex-wrap:wrap;gap:8px 24px;align-items:center;margin-bottom:14px;padding:12px 16px;border:2px solid var(--ok);border-radius:10px;background:var(--card);box-shadow:0 4px 16px #0002}
#tour p{flex:1 1 420px;margin:0;font-size:17px;min-height:2.9em;align-content:center}#tour .row{margin:0}
.now{display:flex;gap:0 16px;align-items:center;min-height:60px;margin-bottom:16px;padding:6px 16px;border-radius:10px;background:var(--ok-soft)}.now p{margin:0}.now b{color:var(--ok)}
.now.bad{background:var(--no-soft)}.now.bad b{color:var(--no)}#clock{flex:none;min-width:5.4em;font-variant-numeric:tabular-nums;font-weight:600}
@media(max-width:620px){body{margin-top:10px}header p{font-size:13px}.now{display:block;min-height:122px;padding:8px 12px;font-size:14px}#tour{padding:10px 12px}#tour p{font-size:15px;min-height:5.8em}}

#votes{display:grid;gap:4px;justify-content:center;margin-bottom:10px;font-size:12px;text-align:center;white-space:nowrap}
.vote{height:26px;line-height:23px;font-style:normal;border:1.5px solid var(--still);border-radius:6px;color:var(--faint);overflow:hidden}
.vote.reachable{background:var(--ok);border-color:var(--ok);color:var(--card);font-weight:600}.vote.ghost{border:1.5px dashed var(--no);color:var(--no)}
#votes b{display:flex;justify-content:center;border-top:3px solid;padding-top:2px;color:var(--ok)}#votes .short{color:var(--no)}
.ring{display:block;width:100%;max-width:440px;margin:auto;user-select:none}.ring text{text-anchor:middle;fill:var(--ink);font-size:12px;pointer-events:none}.ring .name{font-size:16px;font-weight:600}
.ring [role=button]{cursor:pointer;outline:none;-webkit-tap-highlight-color:transparent}.body{fill:var(--ok-soft);stroke:var(--ok);stroke-width:2}.chosen{fill:none;stroke:var(--ink);stroke-width:1.25}
.leader .body{fill:var(--ok)}.ring .leader text{fill:var(--card)}:is(.candidate,.joining) .body{fill:var(--wait-soft);stroke:var(--wait)}
:is(.down,.wiped) .body{fill:var(--card);stroke:var(--still);stroke-dasharray:2 4}:is(.frozen,.muted,.failed) .body{fill:var(--plain);stroke:var(--still)}
.member:focus-visible .body{stroke:var(--link);stroke-width:7;stroke-dasharray:none}
.wire{stroke:var(--still);stroke-width:1}.busy .wire{stroke:var(--ok);stroke-width:2}.cut .wire{stroke:var(--no);stroke-width:2;stroke-dasharray:3 7}
.target{stroke:transparent;stroke-width:24}@media(hover:hover){.link:hover .target{stroke:var(--plain)}}.link:focus-visible .target{stroke:var(--ok-mid)}
.ring .label{paint-order:stroke;stroke:var(--card);stroke-width:7;stroke-linejoin:round;fill:var(--faint);font-size:11px}.ring .cut .label{fill:var(--no);font-weight:600}
.message{fill:var(--ink);stroke:var(--card);pointer-events:none}.ghost path{fill:var(--no-soft);stroke:var(--no);stroke-width:1.75;stroke-linejoin:round;stroke-linecap:round}.ring .ghost text{fill:var(--no)}
.actions{display:grid;grid-template-columns:repeat(4,1fr);gap:6px;align-items:center;margin-top:6px}.actions>*{min-width:0}.actions button{padding-inline:2px;line-height:1.15;overflow-wrap:normal;height:100%}.actions>b{text-align:center}@media(max-width:420px){.actions button{font-size:13px}}
.all{border-top:1px solid var(--line);padding-top:6px}.controls{grid-template-columns:repeat(3,1fr);margin:0 0 16px}.controls label{display:flex;gap:6px;align-items:center;white-space:nowrap}.controls select{flex:1;min-width:0;padding-inline:4px;font-size:14px}

.lanes{display:grid;grid-template-columns:auto minmax(0,1fr);gap:3px 12px;align-items:center;font-size:13px;white-space:nowrap;user-select:none}
.lanes svg{display:block;width:100%;height:14px;touch-action:pan-y;cursor:ew-resize;shape-rendering:crispEdges}#lane-voters{height:66px}#lane-writes{margin-bottom:5px}
.lanes input{width:calc(100% + 16px);margin:0 -8px;height:28px;accent-color:var(--ok)}
.lanes rect,.key i{--fill:var(--ok-mid);fill:var(--fill);background:var(--fill)}:is(.lanes,.key) .leader{--fill:var(--ok)}:is(.lanes,.key) :is(.down,.wiped){--fill:transparent}
:is(.lanes,.key) :is(.candidate,.joining){--fill:var(--wait)}:is(.lanes,.key) :is(.frozen,.muted,.failed){--fill:var(--still)}:is(.lanes,.key) :is(.short,.stopped){--fill:var(--no)}
.lanes path{fill:none;stroke:var(--ink);stroke-width:2;vector-effect:non-scaling-stroke}.lanes .needed{stroke-dasharray:5 4}.lanes .rules{stroke:var(--card);stroke-width:1}
.axis{position:relative;height:20px}.axis>*{position:absolute}.axis span{border-left:1px solid var(--edge);padding-left:4px;font-size:12px}.axis i{top:-9px;margin-left:-5px;border:5px solid transparent;border-bottom-color:var(--ink)}
.key{display:flex;flex-wrap:wrap;gap:0 12px;font-size:12px}.key i{display:inline-block;width:10px;height:10px;margin-right:5px;border:1px solid var(--edge);border-radius:2px}
#members{table-layout:fixed;margin-top:10px;font-size:13px;white-space:nowrap}#members :is(td,th){padding:3px 2px;vertical-align:middle}#members thead{color:var(--faint);font-size:12px}
#members thead th{width:14%}#members thead th:nth-child(2){width:22%}#members thead th:nth-child(3){width:14%}#members thead th:nth-child(4){width:18%}#members thead th:last-child{width:32%}
.log div{display:flex;gap:2px;height:20px}.log i{flex:0 1 26px;min-width:0;text-align:center;font:11px/18px ui-monospace,monospace;border:1px dashed var(--still);border-radius:3px}.log .unknown{border:1px solid var(--edge);color:var(--faint)}.log .committed{border:1px solid var(--ok-mid);background:var(--ok-soft)}
#events{list-style:none;margin:0;padding:0;min-height:5.8em}#events li{display:flex;gap:10px}#events time{flex:none;min-width:5em;text-align:right;font-variant-numeric:tabular-nums}
@media(max-width:620px){#events{min-height:11.6em}#flights{min-height:2.9em}}

#map :is(td,th){border:0;padding:2px;vertical-align:middle;white-space:nowrap;font-size:13px}#map thead th{text-align:center}#map tbody th{width:1%;padding-right:10px}
#map button{width:100%;min-width:96px;min-height:50px;border-color:transparent;background:var(--plain)}#map button>*{display:block}#map button span{font-size:12px}
#map .safe{background:var(--ok-mid)}#map .brief{background:var(--ok-soft)}#map .outage{background:var(--wait-soft)}#map .fatal{background:var(--no);color:var(--card)}`;

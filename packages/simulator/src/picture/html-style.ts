/** The style of the report, in addition to that of every page. */
export const HTML_STYLE = `
svg{width:100%;background:var(--card);border:1px solid var(--line);border-radius:6px;padding:8px;box-sizing:border-box}
.name{font-size:13px;fill:var(--ink)}.term{font-size:11px;fill:#0b2239}.fault{stroke:#b03060;stroke-width:1;stroke-dasharray:3 3}
#now{stroke:var(--ink);stroke-width:1.5}.commit{fill:none;stroke:var(--link);stroke-width:1.2;opacity:.7}
.safe,.brief{background:var(--good)}.outage{background:var(--warning)}.permanent,.violation,.bad{background:var(--bad)}
.legend{display:flex;flex-wrap:wrap;gap:14px;font-size:13px;color:var(--faint)}.legend i{display:inline-block;width:13px;height:13px;border-radius:3px;margin-right:5px;vertical-align:-2px}
.legend .dash{width:0;border-left:2px dashed #b03060;border-radius:0}
label{font-size:14px}output{min-width:90px;text-align:right;font-variant-numeric:tabular-nums}
nav{display:flex;flex-wrap:wrap;gap:6px 18px;margin:0 0 14px;font-size:14px}nav b{border-bottom:2px solid var(--link)}
rect.off,.legend .off{fill:#d64545;background:#d64545}.legend .off{height:5px;vertical-align:3px}line.mark{stroke:#8a94a1}text.mark{font-size:11px;fill:var(--faint)}
.controls{display:flex;flex-wrap:wrap;gap:8px 10px;align-items:center;margin:8px 0 14px}.controls input{flex:1 1 200px;min-width:140px}
.controls button,.controls select{font:inherit;font-size:13px;padding:4px 10px;border:1px solid #c9cfd7;border-radius:5px;background:var(--card);color:var(--ink);cursor:pointer}
line.vote{stroke:#b0420a;stroke-width:1.6}circle.vote{fill:#b0420a}line.beat{stroke:#8fa3b8;stroke-width:.8}circle.beat{fill:#8fa3b8}line.here{stroke:var(--ink);stroke-width:1;stroke-dasharray:2 3}
#messages td:nth-child(-n+2){white-space:nowrap}.two>div{min-width:0}.wide svg{min-width:680px}
#story li button{all:unset;cursor:pointer;display:block;width:100%}#story li button:focus-visible{outline:2px solid var(--link)}#story li.current{background:var(--plain)}
.two{display:grid;grid-template-columns:1fr 1fr;gap:24px}#story{max-height:420px;overflow:auto;background:var(--card);border:1px solid var(--line);border-radius:6px;padding:8px 8px 8px 46px;margin:0;font-size:13px}
#story li.past{color:var(--ink)}#story li{color:var(--faint)}#story li.fault-row{color:#b03060}#story li.violation-row{color:#c0392b;font-weight:600}
@media(max-width:900px){.name{font-size:18px}.term,text.mark{font-size:16px}}
@media(max-width:760px){.two{grid-template-columns:1fr}.hint{display:block}th,td{padding:4px 6px}td{overflow-wrap:anywhere}#state td,#messages td{overflow-wrap:normal}#state,#messages{font-size:13px}}
@media screen and (prefers-color-scheme:dark){
.fault{stroke:#f07aa5}.legend .dash{border-color:#f07aa5}.controls button,.controls select{border-color:#4a5665}
line.vote{stroke:#f2955f}circle.vote{fill:#f2955f}#story li.fault-row{color:#f07aa5}#story li.violation-row{color:#ff8d80}
}
`;

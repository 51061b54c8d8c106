/** The style of the status page, in addition to that of every page. No fact depends on colour alone. */
export const STATUS_STYLE = `
.ok{--tint:var(--good);--edge:#2f9e5b}.warning{--tint:var(--warning);--edge:#c98a00}.critical,.unknown{--tint:var(--bad);--edge:#d64545}
.not-applicable,.info,.plain{--tint:var(--plain);--edge:#8a94a1}
main{overflow-wrap:anywhere}p{margin:4px 0}section{margin-top:28px}section>h2{margin-bottom:0}.faint,small{color:var(--faint);font-size:13px}small{display:block;font-weight:400}
.verdict{background:var(--tint);border-left:6px solid var(--edge);margin:8px 0;font-size:17px}.verdict a{color:inherit;margin-right:8px}
.verdict>span{display:block;font-size:15px}.verdict strong{font-weight:600}.more{font-weight:400;white-space:nowrap}
.next{border:2px solid var(--link);border-radius:6px;background:var(--card);padding:10px 14px;margin-top:12px}.next h2{margin:0}
code,pre{font-family:ui-monospace,monospace}code{display:block;font-size:17px;background:var(--plain);border-radius:4px;padding:8px 10px;margin:6px 0;user-select:all}
article{background:var(--card);border:1px solid var(--line);border-left:4px solid var(--edge);border-radius:6px;padding:8px 12px;margin:8px 0}
article h3{font-size:15px;color:inherit;margin:0}article h3+p{margin-top:0}article ul{margin:4px 0 0;padding-left:18px}
.members{display:flex;gap:12px 20px;align-items:flex-start;margin:10px 0}thead th{font-size:13px;color:var(--faint)}td,thead th{overflow-wrap:break-word}
.mark{background:var(--tint);border-radius:4px;padding:1px 5px;font-weight:600}
figure{flex:0 0 340px;margin:0;padding:8px;background:var(--card);border:1px solid var(--line);border-radius:6px}figure>svg{display:block;max-width:400px;margin:auto}
figcaption{display:flex;flex-wrap:wrap;justify-content:center;gap:0 14px;font-size:13px;color:var(--faint)}
rect{fill:var(--tint);stroke:var(--edge);stroke-width:1.5}text{fill:var(--ink);font-size:11px;text-anchor:middle}.who{font-size:13px;font-weight:600}
line{stroke-width:2.5}line.up{stroke:#2f9e5b}line.half{stroke:#c98a00;stroke-dasharray:14 3}line.down{stroke:#d64545;stroke-dasharray:4 6}line.unknown{stroke:#8a94a1;stroke-width:1;stroke-dasharray:1 4}
summary{cursor:pointer;font-size:13px;color:var(--link);padding:3px 0}pre{font-size:12px;white-space:pre-wrap;background:var(--card);border:1px solid var(--line);border-radius:6px;padding:8px;margin:2px 0 8px}
#stale{position:sticky;top:0;z-index:1;background:#a3231a;color:#fff;font-size:17px;font-weight:600;border-radius:6px;padding:12px 14px;margin:0 0 12px}
#stale:not([hidden])+main{filter:grayscale(1);opacity:.7}
@media(max-width:860px){.members{display:block}figure{margin-bottom:10px}}
@media(max-width:600px){body{padding:0 12px;margin:14px auto}code{font-size:15px}.verdict strong{display:block}
thead{display:none}tr{display:flex;flex-wrap:wrap;justify-content:space-between;border-bottom:1px solid var(--line)}th,td{border:0;padding:3px 6px;font-size:14px}th{flex:0 0 95%}th small{display:inline;margin-left:8px}
td::before{content:attr(data-name);display:block;font-size:11px;color:var(--faint)}td:empty{display:none}}
`;

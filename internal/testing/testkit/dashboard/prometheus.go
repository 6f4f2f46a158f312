package dashboard

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"time"
)

// Prometheus is a server of its own on a free port.
type Prometheus struct {
	// URL of its page.
	URL string

	folder string
	cmd    *exec.Cmd
}

// Start starts the program prometheus with its data in folder. It scrapes every second. rules is a file with alerts.
func Start(ctx context.Context, folder, rules string) (*Prometheus, error) {
	rules, err := filepath.Abs(rules)
	if err != nil {
		return nil, err
	}
	program, err := exec.LookPath("prometheus")
	if err != nil {
		return nil, fmt.Errorf("%w: install the package prometheus", err)
	}
	listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	address := listener.Addr().String()
	p := &Prometheus{URL: "http://" + address, folder: folder}
	config := fmt.Sprintf(`{"global": {"scrape_interval": "1s", "evaluation_interval": "1s"}, "rule_files": [%q],
"scrape_configs": [{"job_name": "sekali", "file_sd_configs": [{"files": [%q]}]}]}`, rules, filepath.Join(folder, "targets.json"))
	if err := errors.Join(listener.Close(), os.WriteFile(filepath.Join(folder, "prometheus.yml"), []byte(config), 0o600), p.Scrape(nil)); err != nil {
		return nil, err
	}
	log, err := os.Create(filepath.Join(folder, "prometheus.log"))
	if err != nil {
		return nil, err
	}
	defer func() { _ = log.Close() }()
	p.cmd = exec.Command(program, "--config.file="+filepath.Join(folder, "prometheus.yml"), "--storage.tsdb.path="+filepath.Join(folder, "data"), "--web.listen-address="+address)
	p.cmd.Stdout, p.cmd.Stderr = log, log
	if err := p.cmd.Start(); err != nil {
		return nil, err
	}
	for ready := false; !ready; {
		select {
		case <-ctx.Done():
			p.Stop()
			return nil, fmt.Errorf("prometheus does not start, see %s: %w", log.Name(), context.Cause(ctx))
		case <-time.After(50 * time.Millisecond):
		}
		ready = p.get(ctx, "/-/ready", nil, nil) == nil
	}
	return p, nil
}

// Stop ends the server.
func (p *Prometheus) Stop() {
	_ = p.cmd.Process.Kill()
	_ = p.cmd.Wait()
}

// Scrape replaces the addresses that the server scrapes. They are grouped by job, which is the name of a service.
func (p *Prometheus) Scrape(jobs map[string][]string) error {
	type group struct {
		Targets []string          `json:"targets"`
		Labels  map[string]string `json:"labels"`
	}
	groups := []group{}
	for job, targets := range jobs {
		groups = append(groups, group{targets, map[string]string{"job": job}})
	}
	text, err := json.Marshal(groups)
	if err != nil {
		return err
	}
	file := filepath.Join(p.folder, "targets.json")
	if err := os.WriteFile(file+".new", text, 0o600); err != nil {
		return err
	}
	return os.Rename(file+".new", file) // the server must not read a half
}

// Series is one line of an answer.
type Series struct {
	Labels map[string]string
	Times  []float64 // seconds since 1970
	Values []float64
}

// Query answers an expression now.
func (p *Prometheus) Query(ctx context.Context, expression string) ([]Series, error) {
	return p.query(ctx, "/api/v1/query", url.Values{"query": {expression}})
}

// Range answers an expression for a time, in steps.
func (p *Prometheus) Range(ctx context.Context, expression string, from, to time.Time, step time.Duration) ([]Series, error) {
	seconds := func(t time.Time) string { return strconv.FormatFloat(float64(t.UnixMilli())/1000, 'f', 3, 64) }
	return p.query(ctx, "/api/v1/query_range", url.Values{
		"query": {expression}, "start": {seconds(from)}, "end": {seconds(to)}, "step": {strconv.FormatFloat(step.Seconds(), 'f', 3, 64)},
	})
}

// Alerts returns the expressions of the alerts on the metrics of processes, by name.
func (p *Prometheus) Alerts(ctx context.Context) (map[string]string, error) {
	var answer struct {
		Data struct {
			Groups []struct {
				Rules []struct {
					Name, Query string
					Labels      map[string]string
				}
			}
		}
	}
	err := p.get(ctx, "/api/v1/rules", nil, &answer)
	alerts := make(map[string]string)
	for _, g := range answer.Data.Groups {
		for _, r := range g.Rules {
			if r.Labels["source"] == "process" {
				alerts[r.Name] = r.Query
			}
		}
	}
	return alerts, err
}

func (p *Prometheus) query(ctx context.Context, path string, values url.Values) ([]Series, error) {
	var answer struct {
		Data struct {
			Result []struct {
				Metric map[string]string
				Value  [2]any
				Values [][2]any
			}
		}
	}
	if err := p.get(ctx, path, values, &answer); err != nil {
		return nil, fmt.Errorf("%s: %w", values.Get("query"), err)
	}
	all := make([]Series, len(answer.Data.Result))
	for i, r := range answer.Data.Result {
		all[i].Labels = r.Metric
		if r.Value[0] != nil {
			r.Values = append(r.Values, r.Value)
		}
		for _, v := range r.Values {
			at, _ := v[0].(float64)
			text, _ := v[1].(string)
			value, err := strconv.ParseFloat(text, 64)
			if err != nil {
				return nil, err
			}
			all[i].Times, all[i].Values = append(all[i].Times, at), append(all[i].Values, value)
		}
	}
	return all, nil
}

func (p *Prometheus) get(ctx context.Context, path string, values url.Values, into any) error {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, p.URL+path+"?"+values.Encode(), nil)
	if err != nil {
		return err
	}
	res, err := http.DefaultClient.Do(req)
	if err != nil {
		return err
	}
	defer func() { _ = res.Body.Close() }()
	if res.StatusCode != http.StatusOK {
		return errors.New(res.Status)
	}
	if into == nil {
		return nil
	}
	return json.NewDecoder(res.Body).Decode(into)
}

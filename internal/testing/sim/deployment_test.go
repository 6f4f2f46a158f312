package sim

import (
	"context"
	"database/sql"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/router/service"
)

// deployment is a service with its database, and instances that a supervisor restarts.
type deployment struct {
	config   service.Config
	store    sqliteinbox.Config
	db       *database
	replicas int
	setUp    func(*instance) // adds the handlers

	world *world

	mu         sync.Mutex
	suspension context.Context // no process starts until it ends
	processes  []*process      // the latest of each replica
	instances  []*instance     // the latest of each replica that has been set up
}

// instance is a process that has opened the service.
type instance struct {
	*process

	app     *service.App
	pool    *sql.DB
	handler http.Handler
}

func (w *world) deploy(d *deployment) {
	d.world, d.processes, d.instances = w, make([]*process, d.replicas), make([]*instance, d.replicas)
	w.deployments = append(w.deployments, d)
	for replica := range d.replicas {
		w.tasks.Go(func() { d.supervise(replica) })
	}
}

func (d *deployment) supervise(replica int) {
	w, name := d.world, fmt.Sprint(d.config.Name, replica)
	for n := 1; w.sleep(w.rand(name).between(50*time.Millisecond, time.Second)); n++ {
		if until := d.resumed(); until != nil {
			<-until
			continue
		}

		p := w.newProcess(fmt.Sprintf("%s.%d", name, n))
		d.mu.Lock()
		d.processes[replica] = p
		d.mu.Unlock()

		w.count("process: start")
		w.tasks.Go(func() {
			defer p.kill()
			if err := d.run(p, replica); err != nil {
				p.logger.Error("the process exits with an error", "err", err)
			}
		})
		<-p.life.Done()
		w.tracef(p.name, "EXIT")
	}
}

// run is the main function of an instance.
func (d *deployment) run(p *process, replica int) error {
	in, err := d.open(p)
	if err != nil {
		return err
	}
	defer in.app.Close()

	d.setUp(in)
	d.mu.Lock()
	d.instances[replica] = in
	d.mu.Unlock()

	return in.app.Run(p.ctx)
}

// open opens the service without handlers. The pool is closed when the process ends.
func (d *deployment) open(p *process) (*instance, error) {
	pool := sql.OpenDB(connector{d.db, p})
	pool.SetMaxIdleConns(32)
	context.AfterFunc(p.life, func() { pool.Close() })

	config := d.config
	config.Logger = p.logger
	db := sqliteinbox.Database(pool, d.store)

	in := &instance{process: p, pool: pool}
	var err error
	if config.Exchange != "" { // the simulated broker has no exchanges
		in.app, err = service.Open(p.ctx, db, service.InProcess, config)
	} else {
		in.app, err = service.OpenOn(p.ctx, db, d.world.broker.connect(p, config.Name), config)
	}

	return in, err
}

// suspend signals all processes, and starts no new ones until resume is called.
func (d *deployment) suspend(signal func(*process)) (resume func()) {
	ctx, resume := context.WithCancel(d.world.ctx)

	d.mu.Lock()
	defer d.mu.Unlock()
	d.suspension = ctx
	for _, p := range d.processes {
		if p != nil {
			signal(p)
		}
	}

	return resume
}

// resumed returns a channel that closes at the end of the suspension, or nil if there is no suspension.
func (d *deployment) resumed() <-chan struct{} {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.suspension == nil || d.suspension.Err() != nil {
		return nil
	}

	return d.suspension.Done()
}

// serving returns the instances that a load balancer would use.
func (d *deployment) serving() []*instance {
	d.mu.Lock()
	defer d.mu.Unlock()

	return slices.DeleteFunc(slices.Clone(d.instances), func(in *instance) bool { return in == nil || in.ctx.Err() != nil })
}

// anyInstance returns a serving instance, or nil.
func (d *deployment) anyInstance(r *rng) *instance {
	all := d.serving()
	if len(all) == 0 {
		return nil
	}

	return pick(r, all...)
}

// ready returns nil if all replicas run and are ready. A circuit breaker may be open: only a message can close it, and
// another instance may have taken the last one.
func (d *deployment) ready() error {
	all := d.serving()
	if len(all) < d.replicas {
		return fmt.Errorf("%s has %d of %d instances", d.config.Name, len(all), d.replicas)
	}
	for _, in := range all {
		if err := in.app.Ready(); err != nil && !strings.Contains(err.Error(), "it resumes when a probe succeeds") {
			return fmt.Errorf("%s: %w", in.name, err)
		}
	}

	return nil
}

// disruptCluster may inject a fault that affects a whole process or server.
func (w *world) disruptCluster() {
	d := pick(w.rand("deployment"), w.deployments...)
	in := d.anyInstance(w.rand("instance"))
	if in == nil {
		return
	}

	f, r := in.operation(site{atCluster, d.config.Name}, "")
	switch duration := r.upTo(time.Second, 8*time.Second, 25*time.Second); f {
	case sigterm:
		in.terminate()
	case sigkill:
		in.kill()
	case partition:
		in.partition(duration)
	case databaseOutage:
		d.db.outage(duration)
	case brokerOutage:
		w.broker.outage(duration)
	default:
	}
}
